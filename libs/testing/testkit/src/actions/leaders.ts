import { type Admin, KafkaError, type TopicDescription } from "@moldau/client";
import type { TestCluster } from "../api";
import { waitUntil } from "./wait-until";

type Partition = TopicDescription["partitions"][number];

async function describe(admin: Admin, topic: string, partition: number): Promise<Partition> {
  const [described] = await admin.describeTopics([topic]);
  const found = described!.partitions.find((each) => each.partition === partition);
  if (found === undefined) {
    throw new Error(`topic ${topic} has no partition ${partition}; it has 0 to ${described!.partitions.length - 1}`);
  }
  return found;
}

/** The metadata names a killed node until the controller has noticed its death. */
export async function leaderOf(
  admin: Admin,
  { topic, partition }: { topic: string; partition: number },
  stopped: ReadonlySet<number>,
): Promise<number> {
  let leader = -1;
  await waitUntil(async () => {
    ({ leader } = await describe(admin, topic, partition));
    return leader >= 0 && !stopped.has(leader) ? undefined : `${topic}-${partition} has no running leader`;
  });
  return leader;
}

/** The new leader also becomes the preferred one, because the controller would otherwise move the leadership back. */
export async function moveLeader(
  admin: Admin,
  topic: string,
  { partition = 0, to, ...wait }: NonNullable<Parameters<TestCluster["moveLeader"]>[1]> = {},
): Promise<number> {
  const { leader, replicas, isr } = await describe(admin, topic, partition);
  const running = (await admin.describeCluster()).nodes.map(({ nodeId }) => nodeId);
  const target = to ?? [...isr, ...replicas, ...running].find((id) => id !== leader && running.includes(id));
  if (target === undefined) throw new Error(`no other broker can lead ${topic}-${partition}; start with brokers: 2`);
  if (!running.includes(target))
    throw new Error(`${target} is not a running broker; choose one of ${running.join(", ")}`);
  const order = [target, ...replicas.filter((id) => id !== target)].slice(0, replicas.length);
  const [reassigned] = await admin.reassignPartitions([{ topic, partition, replicas: order }]);
  if (reassigned?.error) throw new Error(reassigned.error.message);
  await waitUntil(async () => {
    const current = await describe(admin, topic, partition);
    if (current.leader === target && current.replicas.length === order.length) return undefined;
    const [elected] = await admin.electLeaders("preferred", [{ topic, partition }]);
    const problem = elected?.error?.code === KafkaError.ELECTION_NOT_NEEDED ? undefined : elected?.error?.message;
    return problem ?? `broker ${current.leader} still leads ${topic}-${partition}`;
  }, wait);
  return target;
}
