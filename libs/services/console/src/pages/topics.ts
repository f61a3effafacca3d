import type { Admin, TopicDescription } from "@moldau/client";
import type { TopicLoad, TopicRow } from "@moldau/console-api";
import { endOffsetsWhereKnown, firstOffsetsWhereKnown, partitionName } from "@moldau/inspect";
import type { Visitor } from "../access/visitor";
import { pageOf, type Readers } from "./page";

type Loads = ReadonlyMap<string, TopicLoad> | undefined;
const idle: TopicLoad = { recordsIn: 0, bytesIn: 0, bytesOut: 0, sizeBytes: 0 };

export const topicReads: Readers<"topics" | "topic" | "partitions"> = {
  async topics(given, visitor) {
    const sort = given.oneOf("sort", ["name", "partitions", "sizeBytes", "bytesIn", "bytesOut"], "bytesIn");
    const [all, loads] = await Promise.all([visitor.admin.describeTopics(), loadsFor(visitor)]);
    const topics = all.filter(({ name }) => given.flag("internal") || !name.startsWith("_"));
    const loadOf = ({ name }: TopicDescription) => loads?.get(name) ?? idle;
    // They come sorted by name.
    if (sort === "partitions") topics.sort((a, b) => b.partitions.length - a.partitions.length);
    else if (sort !== "name")
      topics.sort((a, b) => loadOf(b)[sort] - loadOf(a)[sort] || loadOf(b).sizeBytes - loadOf(a).sizeBytes);
    const page = pageOf(given, topics, ({ name }) => name);
    return { ...page, rows: await rowsOf(visitor.admin, page.rows, loads) };
  },

  async topic(given, visitor) {
    const [topic, loads] = await Promise.all([visitor.topic(given.text("topic")), loadsFor(visitor)]);
    return (await rowsOf(visitor.admin, [topic], loads))[0]!;
  },

  async partitions(given, visitor) {
    const topic = await visitor.topic(given.text("topic"));
    const page = pageOf(given, topic.partitions, ({ partition }) => String(partition));
    const boundsOf = await readBounds(visitor.admin, [{ ...topic, partitions: page.rows }]);
    return {
      ...page,
      rows: page.rows.map(({ partition, leader, replicas, isr }) => ({
        partition,
        leader,
        replicas,
        isr,
        ...boundsOf(topic.name, partition),
      })),
    };
  },
};

async function loadsFor(visitor: Visitor): Promise<Loads> {
  return (await visitor.insideIfAllowed())?.topicLoads();
}

async function rowsOf(admin: Admin, topics: readonly TopicDescription[], loads: Loads): Promise<TopicRow[]> {
  const boundsOf = await readBounds(admin, topics);
  return topics.map(({ name, partitions }) => ({
    name,
    partitions: partitions.length,
    replicas: partitions[0]?.replicas.length ?? 0,
    offline: partitions.filter(({ leader }) => leader < 0).length,
    underReplicated: partitions.filter(({ isr, replicas }) => isr.length < replicas.length).length,
    records: partitions.reduce<number | null>((sum, { partition }) => {
      const { start, end } = boundsOf(name, partition);
      return sum === null || start === null || end === null ? null : sum + end - start;
    }, 0),
    load: loads === undefined ? null : (loads.get(name) ?? idle),
  }));
}

/** Partitions without a leader are not asked for: the page would wait for them. */
async function readBounds(admin: Admin, topics: readonly TopicDescription[]) {
  const led = topics.flatMap(({ name, partitions }) =>
    partitions.filter(({ leader }) => leader >= 0).map(({ partition }) => ({ topic: name, partition })),
  );
  const [starts, ends] = await Promise.all([firstOffsetsWhereKnown(admin, led), endOffsetsWhereKnown(admin, led)]);
  return (topic: string, partition: number) => {
    const name = partitionName({ topic, partition });
    return { start: starts.get(name) ?? null, end: ends.get(name) ?? null };
  };
}
