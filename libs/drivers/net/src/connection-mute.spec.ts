import { ConnectionMute } from "./connection-mute";

beforeEach(() => jest.useFakeTimers({ now: 7 }));
afterEach(() => jest.useRealTimers());

it.each([
  [2_000, 300, 7],
  [2_000, 900, 0],
  [100, 300, 0],
])("after a mute of %d ms, a request that comes %d ms later has waited since %d", (muteMs, laterMs, sinceMs) => {
  const mute = new ConnectionMute(Date.now, () => undefined);
  mute.extend(muteMs);
  jest.advanceTimersByTime(muteMs + laterMs);
  expect(mute.takeRequest(Date.now())).toBe(sinceMs);
});
