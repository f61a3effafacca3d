// Warnings that come from the first and the last records of a statement's topics.
import { formatTimestamp, ValueError } from "@moldau/rows";
import { type Query, quoteName, rowFieldsOf, type Source } from "@moldau/sql";
import type { Ports, TopicEnd } from "./ports";
import { hasReplacedKey } from "./replaced-keys";
import type { Session } from "./session";
import { sourceCodec, type SourceRecord } from "./source-codec";

type Context = Pick<Session, "ports" | "warn">;

/** Decodes the sampled records at one end of a topic. Read errors are ignored, because a warning must not fail a statement. */
async function recordsAt(
  end: TopicEnd,
  source: Source,
  { topics, registry }: Ports,
): Promise<(SourceRecord | ValueError)[]> {
  const { topic } = source;
  const records: (SourceRecord | ValueError)[] = [];
  const { read } = sourceCodec(source, registry);
  for (const { key, value, timestampMs = 0, headers = [] } of await topics.sample(topic, end).catch(() => [])) {
    try {
      if (value)
        records.push(await read({ topic, partition: 0, offset: 0, key, value, timestampMs, headers: [...headers] }));
    } catch (error) {
      if (!(error instanceof ValueError)) break;
      if (!hasReplacedKey(error, { timestampMs, headers })) records.push(error);
    }
  }
  return records;
}

/** The lowest value of a time column among the first records, or the highest among the last ones. Undefined without records. */
export async function timeAt(
  end: TopicEnd,
  source: Source,
  ports: Ports,
  column = "ROWTIME",
): Promise<number | undefined> {
  const index = rowFieldsOf(source).findIndex(({ name }) => name === column);
  const times = (await recordsAt(end, source, ports)).flatMap((each) =>
    each instanceof ValueError ? [] : ((each.row[index] as number | null) ?? []),
  );
  return times.length === 0 ? undefined : Math[end === "first" ? "min" : "max"](...times);
}

export async function warnOfDeclaration(source: Source, { ports, warn }: Context): Promise<void> {
  if (!warn || (source.valueFormat.name !== "JSON" && !source.changeFormat)) return;
  const records = await recordsAt("last", source, ports);
  const [failure] = records.filter((each) => each instanceof ValueError);
  if (failure && source.changeFormat) warn(`Queries will skip a record of topic ${source.topic}: ${failure.message}.`);
  const misfits = records.map((each) => (each instanceof ValueError ? undefined : each.misfit));
  if (misfits.length > 0 && misfits.every(Boolean)) warn(misfits[0]!);
}

/** Warns if a query that starts at the beginning joins tables that are newer than its stream. A record of a stream meets the table as it was at that record's time. */
export async function warnOfNewerTables(
  [stream, ...joined]: readonly Source[],
  { ports, warn }: Context,
): Promise<void> {
  const tables = joined.filter(({ kind }) => kind === "TABLE");
  if (!warn || stream?.kind !== "STREAM" || tables.length === 0) return;
  const [streamMs = Infinity, ...tablesMs] = await Promise.all(
    [stream, ...tables].map((source) => timeAt("first", source, ports)),
  );
  for (const [index, tableMs] of tablesMs.entries()) {
    if (tableMs === undefined || tableMs <= streamMs) continue;
    warn(
      `The rows of ${quoteName(tables[index]!.name)} are newer than the first records of ${quoteName(stream.name)}, so records before ${formatTimestamp(tableMs)} find no partner. ` +
        "To join with the current rows, use CREATE VIEW.",
    );
  }
}

/** Warns if old windows will expire from the store of a query that starts at the beginning and sets no RETENTION. */
export async function warnOfShortRetention(
  { window }: Query,
  source: Source,
  retentionMs: number | undefined,
  { ports, warn }: Context,
): Promise<void> {
  if (!warn || retentionMs === undefined || window?.retention) return;
  const [firstMs = 0, lastMs = 0] = await Promise.all([timeAt("first", source, ports), timeAt("last", source, ports)]);
  if (lastMs - firstMs > retentionMs) warn(expiredWindowsWarning(lastMs - retentionMs));
}

export function expiredWindowsWarning(untilMs: number): string {
  return (
    `Windows before ${formatTimestamp(untilMs)} expire from the table's store, so pull queries lack them. ` +
    "Create the table with a longer RETENTION, or read its topic with EMIT CHANGES."
  );
}
