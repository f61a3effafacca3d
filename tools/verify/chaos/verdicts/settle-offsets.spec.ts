import { check, type HistoryEvent } from "@moldau/history";
import { settleOffsets } from "./settle-offsets";

function violatedAfterReading(...values: string[]): string[] {
  const place = { process: "p", partition: "t-0" };
  const outcome = { kind: "acked", offset: null, endMs: 2 };
  const records = values.map((value, offset) => [offset, value]);
  const reading = { consumer: "c", mode: "assign", isolation: "read_uncommitted", position: 0 };
  const events = [
    { type: "send", ...place, producer: "p", sequence: 0, value: "a", idempotent: true, invokeMs: 1, outcome },
    { type: "poll", ...place, ...reading, records, invokeMs: 3, endMs: 4 },
    { type: "final-reads", completed: true, atMs: 5 },
  ] as unknown as HistoryEvent[];
  return check(settleOffsets(events)).flatMap(({ invariant, count }) => (count > 0 ? invariant : []));
}

it("accepts a delivery report without an offset only if its record was read once", () => {
  expect(violatedAfterReading("a")).toEqual([]);
  expect(violatedAfterReading("a", "a")).toEqual(["duplicate"]);
  expect(violatedAfterReading()).toEqual(["unseen-after-heal"]);
});
