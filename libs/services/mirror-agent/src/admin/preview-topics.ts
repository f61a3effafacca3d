// The checks of topics in the preview of a new mirror. Each returns notes, which the command shows to the user.
import { KafkaError } from "@moldau/base";
import type { MirrorNote, MirrorOptions, MirrorPreview } from "@moldau/extensions";
import { hasRole, mirroredTopicOf } from "@moldau/metadata";
import { copiesServices, matchesTopic, selectsTopic, SERVICE_TOPICS } from "@moldau/mirror";
import { Layout } from "@moldau/record-batch";
import { forEachLimited } from "@moldau/timers";
import { mirrorNote, mirrorNotes } from "@moldau/problems";
import { grantRemedy, infoAbout } from "../access/notes";
import { REQUESTS_AT_ONCE } from "../groups/scheduling";
import type { LocalCluster } from "../local-cluster";
import { nameOf } from "../mirrored-partitions";
import { mayReplaceSchemaTopic } from "../schemas/follow-schemas";
import { idleServiceTopics } from "../services/service-selection";
import type { Source, TopicAtSource } from "../source/source";
import { readAtSource } from "../supervise/compare-logs";

const FORMAT_CHECK_MS = 4_000;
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
  const grant = grantRemedy(source, ["Read", "DescribeConfigs"], { type: "topic", names: hidden });
  return [
    ...mirrorNotes("source-topics-hidden", { names: hidden, grant }),
    ...mirrorNotes("source-topics-missing", { names: missing }),
    ...mirrorNotes("topics-excluded", { names: excluded }),
    ...mirrorNotes("pattern-unmatched", { names: wildcards }),
  ];
}

/** Explains which of the selected topics already exist in this cluster, and conflict with the mirror. */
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
  const notes = [
    ...mirrorNotes("topics-exist", { names: others }),
    ...mirrorNotes("service-topics-replaced", { names: existing.filter((topic) => idle.has(topic)) }),
  ];
  const subject = existing.find((topic) => topic === options.schemaTopic);
  if (subject === undefined) return notes;
  if (!(await mayReplaceSchemaTopic(local, subject))) return [...notes, mirrorNote("schemas-conflict", { subject })];
  const message = `This cluster's topic ${subject} has no schemas, and is replaced by the source's. The registry here is read-only until the mirror is promoted.`;
  return [...notes, { level: "info", kind: "schema", subject, message }];
}

export function replicationNotes({ image }: LocalCluster, topics: readonly TopicAtSource[]): MirrorNote[] {
  const brokers = [...image.brokers.values()].filter((node) => hasRole(node, "broker") && !node.fenced).length;
  const reduced = topics.filter(({ partitions }) => partitions.some(({ replicas }) => replicas > brokers));
  return mirrorNotes("replicas-reduced", { names: reduced.map(({ name }) => name), brokers });
}

/**
 * Finds topics with batches in a format before v2, which Moldau cannot store. It reads the oldest batch of each partition until
 * the time is up, beginning with one partition of each topic.
 */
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
    ...mirrorNotes("old-message-format", { names: [...old].sort() }),
    ...infoAbout([...unread].map(nameOf), "topic", (list) => `The message format of ${list} was not checked.`),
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
    const start = starts[i];
    const end = ends[i];
    const size = sizes.get(topic)!;
    if (typeof start === "number" && typeof end === "number") size.records += Math.max(0, end - start);
    else unavailable.push(`${topic}-${partition}`);
    size.bytes += bytes.get(`${topic}-${partition}`) ?? NaN;
  }
  return {
    topics: topics.map(({ name, partitions }) => {
      const { records, bytes } = sizes.get(name)!;
      return { name, partitions: partitions.length, records, bytes: Number.isNaN(bytes) ? null : bytes };
    }),
    notes: mirrorNotes("source-leaders-unreachable", { names: unavailable }),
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
