// A failover aborts the open transactions, and all clients read past its control records.
import assert from "node:assert/strict";
import { linesOf } from "./application";
import { assertAllRead, assertSameBatches } from "./compare";
import type { Clients, Site } from "./site";

const TOPIC = "failover.payments";

export async function checkFailover(site: Site, clients: Clients): Promise<string> {
  const { java } = clients;
  const transact = async (side: "kafka" | "moldau") => {
    await java.run("transact", side, TOPIC);
    await java.stop("transact", side);
  };
  await site.admin("kafka").createTopic({ name: TOPIC, partitions: 2 });
  await transact("kafka");
  await java.run("hold", "kafka", TOPIC);
  await java.run("write", "kafka", TOPIC, "gzip");
  await site.createMirror("failover");
  await assertSameBatches(site, TOPIC);
  const copied = linesOf(await java.readAll("kafka", TOPIC, "read_uncommitted"));

  assert.match(await site.command("mirror failover failover --yes"), /abort/);
  // The same transactional id as at the source.
  await transact("moldau");
  await java.run("write", "moldau", TOPIC, "lz4");
  const records = await java.readAll("moldau", TOPIC, "read_uncommitted");
  const written = linesOf(records);
  assert.deepEqual(
    written.filter((line) => copied.includes(line)),
    copied,
  );
  assert.equal(written.filter((line) => line.includes(" lz4-")).length, 2 * 3 * 9);
  await assertAllRead(clients, { topic: TOPIC, isolation: "read_uncommitted" }, written);
  // A tombstone belongs to the same batch as the record before it.
  const committed = written.filter(
    (line, i) => !/ (aborted|open)-/.test(line.endsWith(" null") ? written[i - 1]! : line),
  );
  await assertAllRead(clients, { topic: TOPIC, isolation: "read_committed" }, committed);
  await site.command("mirror delete failover --yes");
  return `each client read ${written.length} records, of which ${committed.length} were committed`;
}
