import { OffsetState } from "@moldau/connect";
import { parseStatement } from "../binlog/statements";
import { migrationWarning } from "./migrations";
import type { Selection } from "./selection";

test("an added column is new, also when its statement is read again, unless a copy may have its older values", () => {
  const context = { connectorName: "shop", state: new OffsetState() };
  const selection = { hasTable: () => true, capture: { capturesColumn: () => true } } as unknown as Selection;
  const warningAt = (pos: number, clause: string) => {
    const statement = parseStatement(`ALTER TABLE t ${clause}`, { database: "shop", lowersNames: false });
    return statement.kind === "tables" && migrationWarning(context, selection, statement.changes[0]!, `binlog:${pos}`);
  };
  for (let reading = 0; reading < 2; reading++) {
    expect(warningAt(1, "ADD c int")).toContain("The column c of shop.t is new");
    expect(warningAt(2, "DROP c")).toBeUndefined();
    expect(warningAt(3, "ADD c int")).toEqual({ staleBecause: expect.stringContaining("redefined") });
  }
});
