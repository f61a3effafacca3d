// An interrupted snapshot continues in a new transaction, which sees a later state of the database. Before that, the
// changes in between are streamed for the rows that have been read. For the other rows, they are left out, because the
// new transaction already contains their effect.
import type { Connection } from "../connection/connection";
import type { Tuple } from "../events/captured-table";
import type { Relation, RowChange, WalMessage } from "../stream/pgoutput";
import type { TableScan } from "./table-scan";

export interface CatchUp {
  /** The tables that the snapshot has not completed. */
  readonly scans: readonly Pick<TableScan, "oid" | "order" | "lastKey" | "keepsChanges">[];
  readonly connection: Pick<Connection, "query">;
  /** Without exactly-once delivery, rows after the stored offset may be in Kafka too, so every deletion must follow. */
  readonly keepsDeletions: boolean;
}

type Scan = CatchUp["scans"][number];

/** Returns the filter for the messages of the stream between the two transactions. */
export function catchUpFilter({ scans, connection, keepsDeletions }: CatchUp) {
  const unfinishedScans = new Map(scans.filter(({ keepsChanges }) => !keepsChanges).map((scan) => [scan.oid, scan]));
  const partlyRead = scans.find(({ lastKey }) => lastKey !== undefined);

  return async (messages: readonly WalMessage[]): Promise<WalMessage[]> => {
    const readTuples = partlyRead ? await findRead(connection, partlyRead, messages) : new Set<Tuple>();
    return messages.flatMap((message): WalMessage | [] => {
      if (message.kind === "TRUNCATE") {
        const relations = message.relations.filter(
          ({ oid }) => keepsDeletions || !unfinishedScans.has(oid) || oid === partlyRead?.oid,
        );
        return { ...message, relations };
      }
      if (!("relation" in message)) return message;
      const scan = unfinishedScans.get(message.relation.oid);
      return scan ? (restrict(message, scan, readTuples, keepsDeletions) ?? []) : message;
    });
  };
}

/** The part of a change that concerns rows that have been read. An update can move a row across the boundary. */
function restrict(
  change: RowChange,
  scan: Scan,
  readTuples: ReadonlySet<Tuple>,
  keepsDeletions: boolean,
): RowChange | undefined {
  const { before, after, relation } = change;
  const keepsAfter = after !== undefined && readTuples.has(after);
  if (before === undefined) return keepsAfter ? change : undefined;

  const [oldKey, newKey] = [keyOf(scan, relation, before), after && keyOf(scan, relation, after)];
  const vacatesKey =
    newKey === undefined || oldKey.length === 0 || oldKey.some((text, index) => text !== newKey[index]);
  const keepsBefore = readTuples.has(before) || (keepsDeletions && vacatesKey);
  if (keepsAfter) return keepsBefore ? change : { ...change, kind: "INSERT", before: undefined };
  return keepsBefore ? { ...change, kind: "DELETE", after: undefined } : undefined;
}

function keyOf({ order }: Scan, relation: Relation, tuple: Tuple): (string | null)[] {
  return order.map(({ name }) => tuple[relation.columns.findIndex((column) => column.name === name)] ?? null);
}

/** The tuples whose keys the snapshot has passed. The server compares them, because only it knows the collations. */
async function findRead(
  connection: CatchUp["connection"],
  scan: Scan,
  messages: readonly WalMessage[],
): Promise<Set<Tuple>> {
  const rows = messages.flatMap((message) => {
    if (!("relation" in message) || message.relation.oid !== scan.oid) return [];
    return [message.before, message.after].flatMap((tuple) =>
      tuple ? { tuple, key: keyOf(scan, message.relation, tuple) } : [],
    );
  });
  if (rows.length === 0) return new Set();

  const list = (text: (index: number) => string): string => scan.order.map((_, index) => text(index)).join(", ");
  // A key that cannot be compared counts as read, because a repeated change does less harm than a lost one.
  const found = await connection.query<{ place: number }>(
    `SELECT place::int FROM unnest(${list((index) => `$${index + 1}::text[]`)})
       WITH ORDINALITY AS keys(${list((index) => `k${index}`)}, place)
     WHERE ((${list((index) => `k${index}${scan.order[index]!.cast}`)}) > (${scan.lastKey})) IS NOT TRUE`,
    scan.order.map((_, index) => rows.map(({ key }) => key[index])),
  );
  return new Set(found.map(({ place }) => rows[place - 1]!.tuple));
}
