import { StrictThrottle } from "./strict-throttle";

it.each([1_000, 1_000_000])("keeps its average with reads of %d bytes, and follows a new limit at once", (bytes) => {
  const throttle = new StrictThrottle();
  throttle.limit = 20_000;
  let sent = 0;
  for (let nowMs = 0; nowMs <= 500_000; nowMs += 500) {
    for (; !throttle.isExceeded(nowMs); sent += bytes) throttle.record(bytes, nowMs);
  }
  expect(sent).toBe(500 * 20_000 + bytes);
  throttle.limit = 1e9;
  expect(throttle.isExceeded(500_010)).toBe(false);
});
