import { dismissClients } from "./dismiss-clients";

beforeEach(() => void jest.useFakeTimers());
afterEach(() => void jest.useRealTimers());

/** Times since the beginning at which the clients were told to leave, and at which the wait ended. */
async function dismiss(count: number, { obey }: { obey: boolean }) {
  const startMs = Date.now();
  const toldMs: number[] = [];
  const connections = Array.from({ length: count }, () => ({
    closed: false,
    leave() {
      toldMs.push(Date.now() - startMs);
      this.closed = obey;
    },
  }));
  const ended = dismissClients(connections, 10_000).then(() => Date.now() - startMs);
  await jest.runAllTimersAsync();
  return { toldMs, endedMs: await ended };
}

it("spreads many clients over half of the time", async () => {
  const { toldMs, endedMs } = await dismiss(5_000, { obey: true });
  expect([toldMs.length, toldMs[2_500], endedMs]).toEqual([5_000, 2_500, 5_000]);
});

it("is quick with a few, and does not wait for ever for a busy one", async () => {
  expect(await dismiss(3, { obey: true })).toEqual({ toldMs: [0, 0, 0], endedMs: 50 });
  expect(await dismiss(1, { obey: false })).toEqual({ toldMs: [0], endedMs: 10_000 });
});
