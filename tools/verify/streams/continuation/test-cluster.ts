import { randomUUID } from "node:crypto";
import { type Admin, createAdmin, createConsumer, createProducer, type Producer } from "@moldau/client";
import { freePort, startLocalCluster, until } from "../../../support/cluster";
import { enterTenant, tenantArguments } from "../../tenants/in-tenant";
import { latin1 } from "../comparison/own-driver";
import { APPLICATION_ID } from "../scenario/scenario";
import { APPLICATION, type Input, INPUT_TOPICS, OUTPUTS } from "./scenario";

const PARTITIONS = 3;

export interface TestCluster {
  readonly bootstrap: string[];
  send(records: readonly Input[]): Promise<void>;
  /** Resolves when the application has committed all records of its input and internal topics. */
  caughtUp(): Promise<void>;
  /** The committed results of each of `OUTPUTS`, as sorted lines. */
  results(): Promise<string[][]>;
}

/** With `inTenant`, all clients are a tenant's, and a second tenant uses the same names. */
export async function withTestCluster<T>(
  use: (cluster: TestCluster) => Promise<T>,
  { inTenant = false } = {},
): Promise<T> {
  const port = inTenant ? await freePort() : 0;
  const args = inTenant ? tenantArguments(port) : [];
  const cluster = await startLocalCluster({ config: { "group.initial.rebalance.delay.ms": 0 }, port, args });
  const tenancy = inTenant ? await enterTenant(cluster.bootstrap) : undefined;
  const bootstrap = [...(tenancy ?? cluster).bootstrap];
  const [admin, producer] = [createAdmin({ bootstrap }), createProducer({ bootstrap })];
  try {
    const outputs = APPLICATION.steps.flatMap(({ id }) => [`out-${id}`, `windows-${id}`]);
    await Promise.all([...INPUT_TOPICS, ...outputs].map((name) => admin.createTopic({ name, partitions: PARTITIONS })));
    return await use({
      bootstrap,
      send: async (records) => void (await producer.send(records)),
      async caughtUp() {
        // The marker of a transaction can reach the group's partition just before the others.
        let checks = 0;
        const isSettled = async () => (checks = (await hasNoLag(admin)) ? checks + 1 : 0) >= 5;
        await until("the application has processed its input", isSettled, { intervalMs: 100 });
      },
      results: () => Promise.all(OUTPUTS.map((output) => read(bootstrap, producer, output))),
    });
  } finally {
    await Promise.all([admin.close(), producer.close()]);
    await Promise.resolve(tenancy?.finish()).finally(() => cluster.stop());
  }
}

const partitionsOf = (topic: string) => Array.from({ length: PARTITIONS }, (_, partition) => ({ topic, partition }));

async function hasNoLag(admin: Admin): Promise<boolean> {
  const committed = await admin.committedOffsets(APPLICATION_ID);
  if (committed.length === 0) return false;
  const sources = (await admin.listTopics()).filter(({ name }) => /^in-|-repartition$|-topic$/.test(name));
  const partitions = sources.flatMap(({ name }) => partitionsOf(name));
  const ends = await admin.listOffsets(partitions, "latest");
  return partitions.every(({ topic, partition }) => {
    const position = committed.find((each) => each.topic === topic && each.partition === partition)?.offset ?? 0;
    // An internal topic ends with a transaction marker.
    return ends.get(`${topic}-${partition}`)! - position <= (topic.startsWith("in-") ? 0 : 1);
  });
}

/** Appends a record without a key to each partition, and reads up to it. */
async function read(
  bootstrap: string[],
  producer: Producer,
  { topic, isTable }: (typeof OUTPUTS)[number],
): Promise<string[]> {
  const end = randomUUID();
  await producer.send(partitionsOf(topic).map((each) => ({ ...each, value: end })));
  const consumer = createConsumer({ bootstrap, isolation: "read_committed", maxWaitMs: 50 });
  const lines = new Map<string | number, string>();
  let ends = 0;
  try {
    await consumer.assign(partitionsOf(topic).map((each) => ({ ...each, offset: "earliest" })));
    await until(`${topic} is read`, async () => {
      for (const { key, value, timestampMs } of await consumer.poll(50, 100_000)) {
        const id = isTable ? latin1(key)! : lines.size;
        if (key === null) ends += Number(latin1(value) === end);
        else if (isTable && value === null) lines.delete(id);
        else lines.set(id, JSON.stringify([latin1(key), latin1(value), isTable ? null : timestampMs]));
      }
      return ends === PARTITIONS;
    });
  } finally {
    await consumer.close();
  }
  return [...lines.values()].sort();
}
