import { withinExtended } from "./limits";
import { StopDeadline } from "./stop-deadline";

beforeEach(() => void jest.useFakeTimers({ now: 0 }));
afterEach(() => void jest.useRealTimers());

it.each([
  ["a silent store gets its fixed share", 0, Infinity, 4_000],
  ["a store that falls silent gets one more step", 3_000, Infinity, 6_000],
  ["a slow upload may finish", Infinity, 6_500, 6_500],
  ["an endless upload leaves time for the flush", Infinity, Infinity, 7_000],
])("%s", async (_, silentFromMs, uploadEndMs, expectedMs) => {
  const store = { responses: 0 };
  const deadline = new StopDeadline({ config: { number: () => 10_000 }, clock: { monotonicMs: Date.now } }, store);
  const upload = new Promise<void>((resolve) =>
    setInterval(() => {
      if (Date.now() <= silentFromMs) store.responses++;
      if (Date.now() >= uploadEndMs) resolve();
    }, 500),
  );
  const { uploadMs, lastUploadMs } = deadline.times;
  const ended = withinExtended(uploadMs, upload, () => deadline.extensionMs(lastUploadMs)).then(Date.now);
  await jest.advanceTimersByTimeAsync(10_000);
  expect(await ended).toBe(expectedMs);
});
