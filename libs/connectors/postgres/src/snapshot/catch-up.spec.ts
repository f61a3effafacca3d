import type { Relation, RowChange } from "../stream/pgoutput";
import { type CatchUp, catchUpFilter } from "./catch-up";

const order = [{ name: "id", index: 0, cast: "::integer" }];
const [COMPLETE, PARTIAL, UNREAD, OVERRIDDEN] = [1, 2, 3, 4];
const scans = [
  { oid: PARTIAL, order, lastKey: "'10'::integer", keepsChanges: false },
  { oid: UNREAD, order, lastKey: undefined, keepsChanges: false },
  { oid: OVERRIDDEN, order: [], lastKey: undefined, keepsChanges: true },
];
/** Responds as the server does for the last key 10. */
const connection = {
  query: async (_sql: string, [keys]: string[][]) =>
    keys!.flatMap((key, index) => (Number(key) <= 10 ? { place: index + 1 } : [])),
} as CatchUp["connection"];

async function kindAfterFilter(oid: number, [before, after]: (number | undefined)[], keepsDeletions: boolean) {
  const columns = [{ name: "id", isIdentity: true, typeOid: 23, typeModifier: -1 }];
  const relation: Relation = { oid, namespace: "public", name: "t", replicaIdentity: "full", columns };
  const tuple = (id: number | undefined) => (id === undefined ? undefined : [String(id)]);
  const kind = before === undefined ? "INSERT" : after === undefined ? "DELETE" : "UPDATE";
  const change: RowChange = {
    kind,
    lsn: 1,
    ordinal: 1,
    relation,
    before: tuple(before),
    after: tuple(after),
    isKeyOnly: false,
  };
  return (await catchUpFilter({ scans, connection, keepsDeletions })([change]))[0]?.kind;
}

describe("catchUpFilter", () => {
  it.each([
    [COMPLETE, [undefined, 99], "INSERT", "INSERT"],
    [OVERRIDDEN, [1, 1], "UPDATE", "UPDATE"],
    [UNREAD, [1, 1], undefined, undefined],
    [UNREAD, [1, undefined], undefined, "DELETE"],
    [PARTIAL, [undefined, 10], "INSERT", "INSERT"],
    [PARTIAL, [undefined, 11], undefined, undefined],
    [PARTIAL, [5, 6], "UPDATE", "UPDATE"],
    [PARTIAL, [5, 15], "DELETE", "DELETE"],
    [PARTIAL, [15, 5], "INSERT", "UPDATE"],
    [PARTIAL, [15, 15], undefined, undefined],
    [PARTIAL, [15, 16], undefined, "DELETE"],
  ])("in table %i, turns %j into %s exactly once and %s at least once", async (oid, keys, exactlyOnce, atLeastOnce) => {
    expect(await kindAfterFilter(oid, keys, false)).toBe(exactlyOnce);
    expect(await kindAfterFilter(oid, keys, true)).toBe(atLeastOnce);
  });
});
