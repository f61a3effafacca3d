import { withinExtended } from "./limits";
import { StopDeadline } from "./stop-deadline";

beforeEach(() => void jest.useFakeTimers({ now: 0 }));
afterEach(() => void jest.useRealTimers());

it.each([
  ["a silent store gets its fixed share", 0, Infinity, 4_000, false],
  ["a store that falls silent gets one more step", 3_000, Infinity, 6_000, false],
  ["a slow upload may finish", Infinity, 6_500, 6_500, true],
  ["an endless upload leaves time for the flush", Infinity, Infinity, 7_000, true],
  ["without a configured timeout, it may take longer", Infinity, 25_000, 25_000, false],
])("%s", async (_, silentFromMs, uploadEndMs, expectedMs, isSet) => {
  const store = { responses: 0 };
  const deadline = new StopDeadline(
    { config: { number: () => 10_000, isSet: () => isSet }, clock: { monotonicMs: Date.now } },
    store,
  );
  const upload = new Promise<void>((resolve) =>
    setInterval(() => {
      if (Date.now() <= silentFromMs) store.responses++;
      if (Date.now() >= uploadEndMs) resolve();
    }, 500),
  );
  const { uploadMs, lastUploadMs } = deadline.times;
  const ended = withinExtended(uploadMs, upload, () => deadline.extensionMs(lastUploadMs)).then(Date.now);
  await jest.advanceTimersByTimeAsync(30_000);
  expect(await ended).toBe(expectedMs);
});
