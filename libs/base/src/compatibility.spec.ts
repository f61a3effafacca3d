import { CONFLICTING_DEFAULTS, formerDefaultSetting, usesFormerDefault } from "./compatibility";

const selected = (value: string | undefined, own?: string) =>
  (["pushQueryStart", "incidentStatus"] as const).filter((row) =>
    usesFormerDefault(row, { MOLDAU_COMPATIBILITY: value }, own),
  );

it.each([
  [undefined, []],
  ["", []],
  ["0.5", []],
  ["0.4", ["incidentStatus"]],
  ["0.3 ", ["pushQueryStart"]],
  ["0.3, 0.4", ["pushQueryStart", "incidentStatus"]],
])("selects the defaults of the release %j", (value, rows) => {
  expect(selected(value)).toEqual(rows);
});

it("prefers the release of a stored workload", () => {
  expect([selected(undefined, "0.4"), selected("0.4", "0.5")]).toEqual([["incidentStatus"], []]);
  expect(selected(undefined, "0.3")).toEqual(["pushQueryStart", "incidentStatus"]);
});

it("advises a value that keeps the selected rows", () => {
  const advised = (value?: string) => formerDefaultSetting("queryTimes", { MOLDAU_COMPATIBILITY: value });
  expect([advised(), advised("0.3")]).toEqual(["MOLDAU_COMPATIBILITY=0.4", "MOLDAU_COMPATIBILITY=0.3,0.4"]);
});

it.each(["0.2", "3", "true", "0.3,0.2", "0.3,"])("rejects the value %s with the remedy", (value) => {
  expect(() => selected(value)).toThrow(
    `MOLDAU_COMPATIBILITY is "${value}", but must be one of 0.3, 0.4, 0.5, or a list`,
  );
});

it("has no row for a change after 0.6, because such a change keeps its default", () => {
  expect(new Set(Object.values(CONFLICTING_DEFAULTS).map(({ release }) => release))).toEqual(
    new Set(["0.3", "0.4", "0.5"]),
  );
});
