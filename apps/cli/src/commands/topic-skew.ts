import {
  CliError,
  examples,
  parseDuration,
  plural,
  printable,
  registryOption,
  type Session,
  table,
  wholeNumber,
} from "@moldau/admin-kit";
import type { Admin } from "@moldau/client";
import { type PartitionSkew, percentOf, readHotKeys, readSkew, SKEW_PERIOD_MS, type TopicSkew } from "@moldau/inspect";
import type { Command } from "commander";
import { withTopic } from "../nearest";
import { jsonDecoder, type SchemaFlags } from "../schemas/json-records";
import { startProgress } from "../terminal/progress";
import { exactText } from "../records/exact-text";

const ROWS_MAX = 20;
const SAMPLED_PARTITIONS_MAX = 3;
const BAR_WIDTH = 30;
const KEY_WIDTH_MAX = 100;

interface Options extends SchemaFlags {
  since?: string;
  keys?: boolean;
  partition?: number;
}

export function topicSkew(parent: Command, session: Session): void {
  parent
    .command("skew")
    .description("show hot partitions, and the keys that cause them")
    .argument("<topic>", "name")
    .option("--since <duration>", "count the records whose timestamps are in this period (default: 1h)")
    .option("--keys", "sample the busiest partitions for their most frequent keys; needs Read on the topic")
    .option("--partition <number>", "sample this partition instead", wholeNumber("--partition", 0))
    .option("--key-schema", "print keys as JSON, each decoded with the schema that it references")
    .addOption(registryOption())
    .addHelpText(
      "after",
      examples([
        ["moldau topic skew orders", "each partition's share of the last hour"],
        ["moldau topic skew orders --since 5m --keys", "with the most frequent keys"],
      ]),
    )
    .action((topic: string, options: Options) => run(session, topic, options));
}

async function run(session: Session, topic: string, options: Options): Promise<void> {
  const periodMs = options.since === undefined ? SKEW_PERIOD_MS : parseDuration("--since", options.since);
  await session.withAdmin(async (admin) => {
    const [description] = await withTopic(admin, topic, () => admin.describeTopics([topic]));
    const skew = await readSkew(admin, description!, Date.now() - periodMs);
    const samples: Sample[] = [];
    for (const range of partitionsToSample(skew, options))
      samples.push(await sample(session, admin, { topic, ...range }, options));
    await session.print({
      data: { topic, ...skew, samples },
      text: async () => {
        const hint = samples.length === 0 && skew.partitions[0]?.isHot ? " Add --keys to find the cause." : "";
        const keys = await Promise.all(samples.map(sampleText));
        return [await partitionsText(skew.partitions), skew.summary + hint, ...keys].join("\n\n");
      },
    });
  });
}

function partitionsToSample({ partitions, offline }: TopicSkew, options: Options): PartitionSkew[] {
  const { partition: wanted } = options;
  if (wanted === undefined) {
    if (!options.keys && !options.keySchema) return [];
    return partitions.filter(({ isHot }, rank) => isHot || rank === 0).slice(0, SAMPLED_PARTITIONS_MAX);
  }
  const found = partitions.filter(({ partition }) => partition === wanted);
  if (found.length > 0) return found;
  if (offline.includes(wanted)) throw new CliError(`partition ${wanted} has no leader; see moldau cluster health`);
  throw new CliError(`there is no partition ${wanted}; the last one is ${partitions.length + offline.length - 1}`);
}

type Sample = Awaited<ReturnType<typeof sample>>;

async function sample(session: Session, admin: Admin, range: PartitionSkew & { topic: string }, flags: SchemaFlags) {
  const decode = await jsonDecoder(session, flags);
  const what = `Sampling partition ${range.partition}`;
  const progress = await startProgress(session.terminal.notes, { what, total: 100, unit: "percent" });
  const found = await readHotKeys(admin, range, (share) => progress.update(100 * share)).finally(() => progress.stop());
  const decoded = await decode?.(found.keys.map(({ record }) => record));
  const keys = found.keys.map(({ record, ...counts }, i) => ({
    ...keyFields((decoded?.[i] ?? record).key),
    ...counts,
  }));
  return { ...found, keys };
}

function keyFields(bytes: Uint8Array | null): { key: string | null; encoding: "utf8" | "hex" } {
  const { text, encoding } = exactText(bytes);
  return { key: text, encoding };
}

async function partitionsText(partitions: readonly PartitionSkew[]): Promise<string> {
  const rows = partitions
    .slice(0, ROWS_MAX)
    .map(({ partition, leader, records, share, ratio, isHot }) => [
      partition,
      leader,
      records,
      percentOf(share).padStart(6),
      (ratio?.toFixed(1) ?? "-").padStart(9),
      "█".repeat(Math.ceil((BAR_WIDTH * records) / (partitions[0]!.records || 1))) + (isHot ? " hot" : ""),
    ]);
  const text = await table(["PARTITION", "LEADER", "RECORDS", " SHARE", "TO MEDIAN", ""], rows);
  const omitted = partitions.length - rows.length;
  return omitted === 0 ? text : `${text}\n… and ${plural(omitted, "quieter partition")}; --output json lists all.`;
}

async function sampleText({ partition, sampled, keys, summary }: Sample): Promise<string> {
  const rows = keys.map(({ key, encoding, share, byteShare }) => {
    const text = keyText(key, encoding);
    const cut = text.length > KEY_WIDTH_MAX ? `${text.slice(0, KEY_WIDTH_MAX)}…` : text;
    return [percentOf(share).padStart(7), percentOf(byteShare).padStart(6), cut];
  });
  const head = `Keys of partition ${partition}, in a sample of ${plural(sampled, "record")}:`;
  return [head, ...(rows.length > 0 ? [await table(["RECORDS", " BYTES", "KEY"], rows)] : []), summary].join("\n");
}

function keyText(key: string | null, encoding: string): string {
  if (key === null) return "(no key)";
  if (encoding === "hex") return `0x${key}`;
  return printable(key) || "(empty)";
}
