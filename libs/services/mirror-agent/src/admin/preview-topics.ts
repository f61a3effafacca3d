import { KafkaError } from "@moldau/base";
import type { MirrorNote, MirrorOptions, MirrorPreview } from "@moldau/extensions";
import { hasRole, mirroredTopicOf } from "@moldau/metadata";
import { copiesServices, matchesTopic, selectsTopic, SERVICE_TOPICS } from "@moldau/mirror";
import { Layout } from "@moldau/record-batch";
import { forEachLimited } from "@moldau/timers";
import { grantRemedy, noteAbout } from "../access/notes";
import { REQUESTS_AT_ONCE } from "../groups/scheduling";
import type { LocalCluster } from "../local-cluster";
import { nameOf } from "../mirrored-partitions";
import { mayReplaceSchemaTopic } from "../schemas/follow-schemas";
import { idleServiceTopics } from "../services/service-selection";
import type { Source, TopicAtSource } from "../source/source";
import { readAtSource } from "../supervise/compare-logs";

const FORMAT_CHECK_MS = 4_000;
const PROBLEM = { level: "problem", kind: "topic" } as const;
const WARNING = { level: "warning", kind: "topic" } as const;

/** Explains the patterns that select none of the source's topics. */
export async function unmatchedNotes(
  source: Source,
  options: MirrorOptions,
  selected: readonly string[],
): Promise<MirrorNote[]> {
  const unmatched = options.topics.filter((pattern) => !selected.some((name) => matchesTopic(pattern, name)));
  const wildcards = unmatched.filter((pattern) => pattern.includes("*") && pattern !== SERVICE_TOPICS);
  const names = unmatched.filter((pattern) => !pattern.includes("*"));
  const excluded = names.filter((name) => !selectsTopic(options, name));
  // The list of all topics omits those that the user may not describe. A request by name tells them from missing ones.
  const asked = await source.refresh(names.filter((name) => selectsTopic(options, name)));
  const isHidden = ({ errorCode }: TopicAtSource) => errorCode === KafkaError.TOPIC_AUTHORIZATION_FAILED;
  const hidden = asked.filter(isHidden).map(({ name }) => name);
  const missing = asked.filter((topic) => !isHidden(topic)).map(({ name }) => name);
  return [
    ...noteAbout(hidden, { level: "problem", kind: "permission" }, (list) => {
      const remedy = grantRemedy(source, ["Read", "DescribeConfigs"], { type: "topic", names: hidden });
      return `The mirror's user has no permission on ${list}. ${remedy}`;
    }),
    ...noteAbout(missing, PROBLEM, (list) => `The source has no topic ${list}. Correct the name, or create the topic.`),
    ...noteAbout(excluded, PROBLEM, (list) => {
      return `These topics are excluded, or hold the internal state of the source: ${list}. Remove them from --topic.`;
    }),
    ...noteAbout(wildcards, WARNING, (list) => {
      return `No topic that the mirror's user may describe matches ${list}. Matching topics are copied when they appear.`;
    }),
  ];
}

/** Explains which of the selected topics exist here, and are in the way. */
export async function conflictNotes(
  local: LocalCluster,
  { name, options }: { name: string; options: MirrorOptions },
  selected: readonly string[],
): Promise<MirrorNote[]> {
  const existing = selected.filter((topic) => {
    const id = local.image.topicsByName.get(topic)?.id;
    const mirrored = id === undefined ? undefined : mirroredTopicOf(local.image, id);
    return id !== undefined && !(mirrored?.mirror === name && mirrored.state === "copying");
  });
  const idle = copiesServices(options) ? idleServiceTopics(local.image) : new Set();
  const others = existing.filter((topic) => topic !== options.schemaTopic && !idle.has(topic));
  const notes = noteAbout(others, PROBLEM, (list) => {
    return `These topics exist in this cluster: ${list}. Delete them here, or omit them with --exclude-topic. To return to this cluster after a failover or a promotion, pass --failback.`;
  });
  notes.push(
    ...noteAbout(
      existing.filter((topic) => idle.has(topic)),
      WARNING,
      (list) => {
        return `This cluster's services have no connectors or queries, so the source's replace ${list}. Their records are saved to NAME.unmirrored-N, and the services wait for a takeover.`;
      },
    ),
  );
  const subject = existing.find((topic) => topic === options.schemaTopic);
  if (subject === undefined) return notes;
  const mayReplace = await mayReplaceSchemaTopic(local, subject);
  const message = mayReplace
    ? `This cluster's topic ${subject} has no schemas, and is replaced by the source's. The registry here is read-only until the mirror is promoted.`
    : `This cluster's topic ${subject} has schemas, whose ids would conflict with the source's, or belongs to another mirror. Pass --no-schemas. The source's schemas can then be registered here with their ids in IMPORT mode, where those are free.`;
  return [...notes, { level: mayReplace ? "info" : "problem", kind: "schema", subject, message }];
}

export function replicationNotes({ image }: LocalCluster, topics: readonly TopicAtSource[]): MirrorNote[] {
  const brokers = [...image.brokers.values()].filter((node) => hasRole(node, "broker") && !node.fenced).length;
  const reduced = topics.filter(({ partitions }) => partitions.some(({ replicas }) => replicas > brokers));
  return noteAbout(
    reduced.map(({ name }) => name),
    WARNING,
    (list) => `These topics have more replicas than this cluster has brokers, and get ${brokers} here: ${list}.`,
  );
}

/** Reads the oldest batch of partitions, beginning with one of each topic. Moldau stores no older formats. */
export async function formatNotes(source: Source, topics: readonly TopicAtSource[]): Promise<MirrorNote[]> {
  if (await source.isMoldau()) return [];
  const all = topics.flatMap(({ name, partitions }) => partitions.map((_, partition) => ({ topic: name, partition })));
  const [starts, ends] = await Promise.all([source.offsets(all, "start"), source.offsets(all, "end")]);
  const filled = all
    .map((each, i) => ({ ...each, fetchOffset: Number(starts[i]) }))
    .filter(({ fetchOffset }, i) => fetchOffset < Number(ends[i]))
    .sort((a, b) => a.partition - b.partition);
  const old = new Set<string>();
  const unread = new Set(filled);
  const late = AbortSignal.timeout(FORMAT_CHECK_MS);
  await forEachLimited(filled, REQUESTS_AT_ONCE, async (each) => {
    const bytes = late.aborted
      ? undefined
      : await readAtSource(source, each, { fetchOffset: each.fetchOffset, maxBytes: 1 }).catch(() => undefined);
    if (bytes) unread.delete(each);
    if ((bytes?.[Layout.magic] ?? 2) < 2) old.add(each.topic);
  });
  return [
    ...noteAbout([...old].sort(), WARNING, (list) => {
      return `These topics begin with a message format from before Kafka 0.11, so their partitions will stop: ${list}. Raise their message.format.version and delete the old records, or omit them with --exclude-topic.`;
    }),
    ...noteAbout(
      [...unread].map(nameOf),
      { level: "info", kind: "topic" },
      (list) => `The message format of ${list} was not checked.`,
    ),
  ];
}

/** The sizes of the topics at the source. */
export async function measureTopics(
  source: Source,
  topics: readonly TopicAtSource[],
): Promise<Pick<MirrorPreview, "topics" | "notes">> {
  const all = topics.flatMap(({ name, partitions }) => partitions.map((_, partition) => ({ topic: name, partition })));
  const [starts, ends, bytes] = await Promise.all([
    source.offsets(all, "start"),
    source.offsets(all, "end"),
    partitionBytes(source),
  ]);
  const sizes = new Map(topics.map(({ name }) => [name, { records: 0, bytes: 0 }]));
  const unavailable: string[] = [];
  for (const [i, { topic, partition }] of all.entries()) {
    const [start, end, size] = [starts[i], ends[i], sizes.get(topic)!];
    if (typeof start === "number" && typeof end === "number") size.records += Math.max(0, end - start);
    else unavailable.push(`${topic}-${partition}`);
    size.bytes += bytes.get(`${topic}-${partition}`) ?? NaN;
  }
  return {
    topics: topics.map(({ name, partitions }) => {
      const { records, bytes } = sizes.get(name)!;
      return { name, partitions: partitions.length, records, bytes: Number.isNaN(bytes) ? null : bytes };
    }),
    notes: noteAbout(unavailable, WARNING, (list) => {
      return `The leaders of these partitions did not report their offsets: ${list}. This cluster must be able to reach the advertised address of every broker of the source.`;
    }),
  };
}

/** The size of each partition's largest replica. It is empty without Describe on the cluster. */
async function partitionBytes(source: Source): Promise<Map<string, number>> {
  const sizes = new Map<string, number>();
  for (const { dirs } of await source.admin.describeLogDirs().catch(() => [])) {
    for (const { topic, partition, bytes, remote } of dirs.flatMap(({ replicas }) => replicas)) {
      const key = `${topic}-${partition}`;
      sizes.set(key, Math.max(sizes.get(key) ?? 0, bytes, remote?.bytes ?? 0));
    }
  }
  return sizes;
}
