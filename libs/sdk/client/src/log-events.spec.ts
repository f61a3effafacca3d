import type { ClientEvent } from "./api";
import { logEvents } from "./log-events";

it.each<[ClientEvent, "info" | "warn", string]>([
  [{ type: "connected", address: "a:1" }, "info", "connected to a:1"],
  [
    { type: "retry", error: new Error("away"), attempt: 2, pauseMs: 99.6 },
    "warn",
    "away; attempt 2, retrying in 100 ms",
  ],
  [{ type: "lost", partitions: [{ topic: "t", partition: 3 }] }, "warn", "lost t-3"],
  [{ type: "assigned", partitions: [] }, "info", "assigned no partitions"],
  [{ type: "lag", records: 7 }, "info", "7 records behind"],
])("%j is a line", (event, level, line) => {
  const log = { info: jest.fn(), warn: jest.fn() };
  logEvents(log)(event);
  expect(log[level]).toHaveBeenCalledWith(line);
});
