// The retention of the topics that queries write. A result keeps the timestamp of its input record, so a topic with a shorter
// retention than its source would delete results whose input still exists.
import { readCleanupPolicy } from "@moldau/base";
import type { Source } from "@moldau/sql";
import type { TopicConfigs } from "./ports";
import type { Session } from "./session";

const KAFKA_RETENTION_MS = 7 * 24 * 3_600_000;

const durationOf = (ms: number) => (ms < 0 ? Infinity : ms);

/** How long a topic keeps its records; Infinity if it is only compacted or has no time limit. */
function keptMsOf({ values }: TopicConfigs): number {
  return readCleanupPolicy(values["cleanup.policy"]).onlyCompacts
    ? Infinity
    : durationOf(Number(values["retention.ms"] ?? 0));
}

/** An entry is undefined if the topic's configs cannot be read, because a statement does not require that permission. */
async function configsOf(sources: readonly Source[], { ports }: Session): Promise<(TopicConfigs | undefined)[]> {
  return Promise.all(sources.map(({ topic }) => ports.topics.configs(topic).catch(() => undefined)));
}

const streamsOf = (sources: readonly Source[]) => sources.filter(({ kind }) => kind === "STREAM");

/** The configs that the new topic of a query takes from the streams that it reads. */
export async function inheritedConfigs(
  sink: Source,
  sources: readonly Source[],
  session: Session,
): Promise<Record<string, string>> {
  if (sink.kind === "TABLE" && !sink.window) return {};
  const described = await configsOf(streamsOf(sources), session);
  const known = described.filter((each) => each !== undefined);
  if (known.length < described.length)
    session.warn?.(
      `Topic ${sink.topic} cannot take the retention of a source whose configs you may not describe. Set RETENTION_MS if it needs another than the default.`,
    );
  const keptMs = Math.max(0, ...known.map(keptMsOf));
  const isLonger = keptMs > durationOf(known[0]?.defaultRetentionMs ?? KAFKA_RETENTION_MS);
  // The topic of a windowed table is compacted, which tiered storage does not support.
  const tiered =
    sink.kind === "STREAM" ? known.find(({ values }) => values["remote.storage.enable"] === "true") : undefined;
  return {
    ...(isLonger && { "retention.ms": String(keptMs === Infinity ? -1 : keptMs) }),
    ...(tiered && {
      "remote.storage.enable": "true",
      "local.retention.ms": tiered.values["local.retention.ms"] ?? "-2",
    }),
  };
}

/** Warns if an existing output topic deletes records too early. SQL never changes the configs of an existing topic. */
export async function warnOfShortLife(sink: Source, sources: readonly Source[], session: Session): Promise<void> {
  const [own, ...inputs] = await configsOf([sink, ...streamsOf(sources)], session);
  if (own?.values["retention.ms"] === undefined) return;
  const isTable = sink.kind === "TABLE" && !sink.window;
  const neededMs = isTable ? Infinity : Math.max(0, ...inputs.map((each) => (each ? keptMsOf(each) : 0)));
  if (keptMsOf(own) >= neededMs) return;
  session.warn?.(
    isTable
      ? `Topic ${sink.topic} is not only compacted, so its retention deletes rows of the table. Set its cleanup.policy to compact.`
      : `Topic ${sink.topic} has a shorter retention than the query's source, so it loses results earlier. Raise its retention.ms to keep them.`,
  );
}
