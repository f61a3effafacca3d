import { ConnectionPairs } from "./connection-pairs";

beforeEach(() => void jest.useFakeTimers());
afterEach(() => void jest.useRealTimers());

it("completes two handshakes of a client together and closes the first connection; a single one only waits", async () => {
  const pairs = new ConnectionPairs();
  const events: string[] = [];
  const connect = (clientId: string, port: number) => {
    const channel = { mute: () => undefined, leave: () => void events.push(`${port} closed`) };
    void pairs.hold({ clientId, client: { port, address: "host" }, channel }).then(() => events.push(`${port} open`));
  };
  connect("a", 1);
  connect("b", 2);
  await jest.advanceTimersByTimeAsync(500);
  expect(events).toEqual([]);
  connect("a", 3);
  await jest.advanceTimersByTimeAsync(500);
  expect(events.splice(0).sort()).toEqual(["1 closed", "1 open", "3 open"]);
  await jest.runAllTimersAsync();
  expect(events).toEqual(["2 open"]);
});
