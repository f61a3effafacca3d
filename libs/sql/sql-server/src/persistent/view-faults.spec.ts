import type { IncidentKind } from "../commands/records";
import type { StoredQuery } from "../commands/service-state";
import { checkDismissal } from "./view-faults";

const resume = (view: object | undefined, open: IncidentKind, { isPaused = false, properties = {} } = {}) => {
  const query = { id: "Q", isPaused, sink: { name: "V", view } } as StoredQuery;
  return () => checkDismissal(query, (kind) => kind === open, properties);
};

it.each(["invalid_row", "inexact_value", "missing_column", "changed_key"] as const)(
  "rejects RESUME only of a running view outside the graph that has the incident %s",
  (kind) => {
    expect(resume({}, kind)).toThrow(`RESUME does not repair V, which has the incident ${kind}.`);
    expect(resume({}, kind, { isPaused: true })).not.toThrow();
    expect(resume({ isShared: true }, kind)).not.toThrow();
    expect(resume(undefined, kind)).not.toThrow();
  },
);

it("lets a user accept skipped records, but nothing else with them", () => {
  const properties = { "ksql.fail.on.deserialization.error": "false" };
  expect(resume({}, "invalid_row", { properties })).not.toThrow();
  expect(resume({}, "inexact_value", { properties })).toThrow("SET 'moldau.fail.on.expression.error' = 'false';");
});
