import { createAdmin, createProducer } from "@moldau/client";
import { ClientCluster } from "../client-cluster";
import { sleep } from "../queue/client-modules";
import { type Work, WorkCounter } from "./work-counter";

const TOPIC_PARTITIONS = 50;
const REPLICAS = 3;
/** Long enough for followers to join their streams. */
const SETTLE_MS = 2_000;
const RUN_MS = 600_000;

interface Scale {
  brokers: number;
  gateways: number;
  /** A multiple of 50. */
  partitions: number;
  /** At least 65 s include each periodic task of a broker but retention. */
  idleMs: number;
  config?: Readonly<Record<string, string>>;
}

type Phase = "create" | "idle" | "writeOne" | "kill" | "restart" | "failover" | "delete";

/** Takes a cluster through ordinary events in virtual time, and counts the work of each. Rejects if a write fails or has a wrong offset. */
export function countWork({ brokers, gateways, partitions, idleMs, config }: Scale): Promise<Record<Phase, Work>> {
  const cluster = new ClientCluster(
    1,
    // These brokers share a host name, so they would sync each write. Brokers on machines of their own do not.
    { "log.segment.delete.delay.ms": "0", "moldau.durability": "buffer", ...config },
    { controllers: 3, brokers, gateways },
  );
  const { bootstrap, nodes } = cluster;
  const counter = new WorkCounter(cluster);
  const topics = Array.from({ length: partitions / TOPIC_PARTITIONS }, (_, i) => `topic-${i}`);
  const broker = nodes.get(2)!;
  // Its logs open one by one, long after those of its leaders and followers.
  broker.trouble.latencyMaxMs = 20;
  const settled = (phase: () => Promise<unknown>) => counter.during(() => phase().then(() => sleep(SETTLE_MS)));
  const startBroker = async () => {
    broker.start();
    const isInSync = (topic: string) =>
      broker.image?.topicsByName.get(topic)?.partitions.every(({ isr }) => isr.length === REPLICAS);
    while (!broker.isReady || !topics.every(isInSync)) await sleep(100);
  };

  return cluster.run(async () => {
    const admin = createAdmin({ bootstrap });
    const producer = createProducer({ bootstrap });
    const ends = new Map<string, number>();
    const create = (name: string) =>
      admin.createTopic({ name, partitions: TOPIC_PARTITIONS, replicationFactor: REPLICAS });
    const write = async (topic: string, partition: number) => {
      const name = `${topic}-${partition}`;
      const { offset } = await producer.send({ topic, partition, value: "x" });
      if (offset !== (ends.get(name) ?? 0))
        throw new Error(`${name}: offset ${offset} after ${ends.get(name)} records`);
      ends.set(name, offset + 1);
    };
    const writeAll = () =>
      Promise.all(topics.flatMap((topic) => Array.from({ length: TOPIC_PARTITIONS }, (_, i) => write(topic, i))));
    return {
      create: await settled(() => Promise.all(topics.map(create)).then(writeAll)),
      idle: await counter.during(() => sleep(idleMs)),
      writeOne: await counter.during(async () => {
        for (let i = 0; i < 10; i++) await write(topics[0]!, 0);
      }),
      kill: await settled(async () => {
        broker.crash("process");
        await writeAll();
        await startBroker();
      }),
      restart: await settled(async () => {
        // Continuing in the callback would make the stopped process the owner of this program's timers.
        broker.stop(() => undefined);
        while (broker.alive) await sleep(100);
        await startBroker();
      }),
      failover: await settled(async () => {
        nodes.get((await admin.describeQuorum())!.leaderId)!.crash("process");
        await sleep(SETTLE_MS);
        await create("after-failover");
        await write("after-failover", 0);
      }),
      delete: await settled(() => {
        broker.endTrouble();
        return admin.deleteTopics(topics);
      }),
    };
  }, RUN_MS);
}
