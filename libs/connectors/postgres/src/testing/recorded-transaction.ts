import { parseLsn } from "../lsn";
import { PgoutputDecoder, type WalMessage } from "../stream/pgoutput";

const RELATION =
  "52000040007075626c69630074006400030169640000000017ffffffff00626f64790000000019ffffffff006e0000000017ffffffff";

/** What PostgreSQL 15 sent for one transaction on `t (id int PRIMARY KEY, body text, n int NOT NULL)`. */
export const recordedMessages = [
  ["0/152A068", "42000000000152ae780003069552d5d477000002d6"],
  ["0/152A068", RELATION],
  // COPY of two rows
  ["0/152A068", "49000040004e00037400000001317400000002c5bd740000000135"],
  ["0/152A068", "49000040004e00037400000001326e740000000136"],
  // UPDATE t SET n = 1 WHERE id = 9, in a row with a large body
  ["0/152A180", "55000040004e000374000000013975740000000131"],
  // SELECT pg_logical_emit_message(true, 'audit', 'hi')
  ["0/152A220", "4d01000000000152a220617564697400000000026869"],
  // UPDATE t SET id = 3 WHERE id = 2
  ["0/152A220", "55000040004b00037400000001326e6e4e00037400000001336e740000000136"],
  // DELETE FROM t WHERE id = 1
  ["0/152A2B8", "44000040004b00037400000001316e6e"],
  // TRUNCATE t
  ["0/152AE48", RELATION],
  ["0/152AE48", "54000000010000004000"],
  ["0/152AFE8", "4300000000000152ae78000000000152afe80003069552d5d477"],
].map(([lsn, hex]) => ({ lsn: parseLsn(lsn!), bytes: Buffer.from(hex!, "hex") }));

export function recordedTransaction(): WalMessage[] {
  const decoder = new PgoutputDecoder();
  return recordedMessages.flatMap(({ bytes, lsn }) => decoder.decode(bytes, 0, lsn) ?? []);
}
