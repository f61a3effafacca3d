import { whyUnreadable } from "@moldau/sql";
import { type CommandRecord, parseRecord } from "./records";
import { ServiceState } from "./service-state";

/** As the first release stores it. */
function stored(sequence: number, name: string): CommandRecord {
  const command = `{"kind":"createType","name":"${name}","type":{"kind":"INTEGER"},"version":1,"statement":""}`;
  const value = `{"version":1,"sequence":${sequence},"commandId":"type/${name}/create","principal":"User:a","command":${command}}`;
  return (parseRecord({ key: `command/${sequence}/x`, value }) as { value: CommandRecord }).value;
}

it("ignores the late write of a former leader", () => {
  const state = new ServiceState();
  state.apply(stored(0, "A"));
  expect(() => state.apply(stored(0, "LATE"))).toThrow("number 0, not 1");
  state.apply(stored(1, "B"));
  expect([...state.owners.types]).toEqual([
    ["A", "User:a"],
    ["B", "User:a"],
  ]);
});

it("counts a command that conflicts with the catalog, and reports its error", () => {
  const state = new ServiceState();
  state.apply(stored(0, "A"));
  expect(() => state.apply(stored(1, "A"))).toThrow("already exists");
  expect(state.sequence).toBe(1);
  expect(state.statuses.get("type/A/create")).toMatchObject({ status: "ERROR" });
});

it("stops at a gap in the numbers and at a later format, but not at a late write", () => {
  expect([0, 1, 2].map((sequence) => whyUnreadable(stored(sequence, "A"), 1))).toEqual(Array(3).fill(undefined));
  expect(whyUnreadable(stored(5, "A"), -1)).toContain("lost the commands 0 to 4");
  expect(whyUnreadable({ version: 2 } as CommandRecord, -1)).toContain("upgrade this server");
});
