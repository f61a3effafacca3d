// Applications move one by one, and Moldau is promoted while they run.
import assert from "node:assert/strict";
import { quietPeriod } from "@moldau/e2e-support";
import { isControl, readControlMarker } from "@moldau/record-batch";
import { isBrief } from "../../support/suites";
import { type Application, linesOf } from "./application";
import { assertAllRead, assertBeginsWith, logsOf } from "./compare";
import type { Clients, Site } from "./site";

const TOPIC = "cutover.orders";
const PROMOTE = "mirror promote cutover --yes --quiet-period 2s";
const groupOf = ({ name }: Application) => `cutover.${name}`;

export async function checkCutover(site: Site, clients: Clients): Promise<string> {
  const all = Object.values(clients);
  const each = (work: (client: Application) => Promise<unknown>) => Promise.all(all.map(work));
  await site.admin("kafka").createTopic({ name: TOPIC, partitions: 3 });
  await each(async (client) => {
    await client.run("produce", "kafka", TOPIC);
    await client.run("consume", "kafka", TOPIC, groupOf(client));
    await client.progresses("consumed", "kafka");
  });
  await site.createMirror("cutover");
  await site.command("mirror status cutover --wait");
  await site.command("mirror cutover cutover");

  for (const client of all) {
    if (client === all.at(-1)) assert.match(await site.command(PROMOTE, 1), /cutover\.orders[^]*declined/);
    await client.stop("produce", "kafka");
    await client.run("produce", "moldau", TOPIC);
    await client.progresses("acknowledged", "moldau");
  }
  const killed = site.processes.filter((name) => (isBrief ? /^gateway/ : /./).test(name)).slice(isBrief ? -1 : 0);
  for (const name of killed) {
    await site.kill(name);
    await each((client) => client.progresses("acknowledged", "moldau"));
  }

  // As in a rolling deployment, the new consumers start before the old ones stop.
  await each((client) => client.run("consume", "moldau", TOPIC, groupOf(client)));
  await each((client) => client.progresses("consumed", "kafka"));
  await quietPeriod(2000);
  await each(async (client) => {
    assert(!client.consumed.some(({ side }) => side === "moldau"), `${groupOf(client)} runs on both sides`);
    await client.stop("consume", "kafka");
    await client.progresses("consumed", "moldau");
  });

  await each((client) => untilCommitsReachKafka(site, client));

  await each(untilEarlierSendsEnd);
  const before = all.map(({ acknowledged }) => acknowledged.length);
  await site.command(PROMOTE);
  await each((client) => client.progresses("acknowledged", "moldau"));
  const slowest = all.map(({ name, acknowledged }, index) => {
    return `${name} ${Math.max(...acknowledged.slice(before[index]).map(({ latencyMs }) => latencyMs))} ms`;
  });
  if (!isBrief) await site.kill("broker-1");
  await each(async (client) => {
    await client.progresses("acknowledged", "moldau");
    await client.stop("produce", "moldau");
  });

  // Every record has one acknowledgement, so equal lists exclude losses, duplicates and changed offsets.
  const written = linesOf(all.flatMap(({ acknowledged }) => acknowledged));
  await assertAllRead(clients, { topic: TOPIC, isolation: "read_committed" }, written);
  await each(async (client) => {
    assertInOrder(client);
    await client.until("has consumed all records", () => client.consumed.length >= written.length);
    await client.stop("consume", "moldau");
    assert.deepEqual({ [client.name]: linesOf(client.consumed) }, { [client.name]: written });
  });
  await assertSealed(site);
  const { promotion, notes } = await site.status("cutover");
  assert.deepEqual(
    notes.filter(({ kind }) => kind === "write"),
    [],
  );
  await site.command("mirror delete cutover --yes");
  return [
    `${written.length} records, each written and consumed once, after kill -9 of ${killed.join(", ")} while forwarding`,
    `the promotion held writes for ${promotion!.pauseMs} ms; the slowest sends around it: ${slowest.join(", ")}`,
  ].join("\n  ");
}

/** A send that waits for a connection to a killed process would otherwise count as delayed by the promotion. */
async function untilEarlierSendsEnd(client: Application): Promise<void> {
  const numbers = () => client.acknowledged.map(({ value }) => Number(value.slice(client.name.length + 1)));
  const latest = Math.max(...numbers());
  await client.until("has all earlier sends acknowledged", () => numbers().filter((n) => n <= latest).length > latest);
}

/** The group could go back without consuming records again. */
async function untilCommitsReachKafka(site: Site, client: Application): Promise<void> {
  const { partition, offset } = client.consumed.at(-1)!;
  await client.until("has its commits at Kafka too", async () => {
    const committed = await site.admin("kafka").committedOffsets(groupOf(client));
    return committed.some((each) => each.partition === partition && each.offset > offset);
  });
}

/** No send is missing, and each partition has them in their order. */
function assertInOrder({ name, acknowledged }: Application): void {
  const numberOf = ({ value }: { value: string }) => Number(value.slice(name.length + 1));
  const ends = new Map<number, number>();
  for (const [index, record] of acknowledged.toSorted((a, b) => numberOf(a) - numberOf(b)).entries()) {
    assert.equal(record.value, `${name}-${index}`);
    assert(record.offset > (ends.get(record.partition) ?? -1), `${record.value} has overtaken an earlier record`);
    ends.set(record.partition, record.offset);
  }
}

/** Each partition has all of Kafka's batches, then the control record, and then records that the clients have read. */
async function assertSealed(site: Site): Promise<void> {
  const copies = await logsOf(site.sides.moldau, TOPIC);
  for (const [partition, source] of (await logsOf(site.sides.kafka, TOPIC)).entries()) {
    const copy = copies[partition]!;
    assertBeginsWith(copy, source);
    const [seal, next] = copy.batches.slice(source.batches.length);
    assert.equal(readControlMarker(seal!.bytes, 0, seal!.header)?.kind, "seal");
    assert(!isControl(next!.header.attributes));
  }
}
