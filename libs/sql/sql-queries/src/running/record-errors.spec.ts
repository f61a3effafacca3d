import type { LogEntry } from "@moldau/sql";
import { RecordErrors } from "./record-errors";

it("reports the first error of each kind at once, and logs all of them", () => {
  const logged: LogEntry[] = [];
  const errors = new RecordErrors((entry) => void logged.push(entry));
  const warnings: unknown[] = [];
  errors.onFirst = () => void warnings.push(errors.takeWarning());
  const entries: LogEntry[] = [
    { stage: "processing", kind: "null_key", message: "no key" },
    { stage: "processing", kind: "null_value", message: "no value" },
    { stage: "processing", kind: "late", message: "too late" },
    { stage: "deserialization", message: "not JSON" },
    { stage: "processing", message: "division by zero" },
  ];
  for (const entry of [...entries, ...entries]) errors.log(entry);
  expect(warnings).toEqual(entries.map(({ message }): unknown => expect.stringContaining(message)));
  expect(errors.takeWarning()).toContain("all 10 errors");
  expect(logged).toHaveLength(10);
});
