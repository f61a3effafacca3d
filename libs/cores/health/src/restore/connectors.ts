// Reviews the connectors in Connect's restored topics. A restore stops all of them, because they change systems outside the
// cluster. A failover (`isTakeover`) stops only the damaged ones, unless it is a rehearsal. A source is damaged if its stored
// offsets are ahead of its restored topics, and a sink if its target identifies records by offsets that may be used again. The generators yield their
// reads of topics to the caller.

import { shellWord } from "@moldau/base";
import {
  ConnectConfigKey,
  isCapture,
  isViewCopy,
  isRunBy,
  MISSING_SECRET,
  targetStateRecord,
  taskCommitRecord,
  type WorkloadRecord,
} from "@moldau/extensions";
import { type Findings, listed, printable, type Workload } from "./findings";
import { type Reading, scan } from "./reading";
import { fieldsOf, type RestoredContents, type RestoredTopic, type TextRecord } from "./restored-cluster";
import type { ServiceTopics } from "./service-topics";

type Config = ReadonlyMap<string, string>;
type Damage = Pick<Workload, "problem" | "repair">;

interface Source {
  readonly topics: readonly RestoredTopic[];
  /** The source's topics have all records that it wrote until this time. */
  readonly completeMs: number;
  /** The last offset, and the last one that was stored until `completeMs`, by the JSON of the source partition. */
  readonly offsets: Map<string, { last: TextRecord; safe?: TextRecord }>;
}

/**
 * Adds a verdict for each connector to `findings`, and the records that stop connectors, which the caller appends to the config
 * topic.
 */
export function* reviewConnectors(
  cluster: RestoredContents,
  { services, dataTopics }: { services: ServiceTopics; dataTopics: readonly RestoredTopic[] },
  findings: Findings,
): Reading {
  for (const topic of services.configs) {
    const connectors = yield* readConfigs(topic);
    const service = cluster.records.find(({ kind, stateTopics }) => kind === "connect" && stateTopics.includes(topic));
    const recordOf = (name: string) =>
      service && cluster.records.find((each) => each.name === name && isRunBy(each, { service }));
    const sources = new Map<string, Source>();
    for (const [name, config] of connectors) {
      // These connectors are sinks, which have no source offsets.
      if (config.get("topics") || config.get("topics.regex") || isViewCopy(config.get("connector.class"))) continue;
      const topics = outputsOf(config, recordOf(name), dataTopics);
      const completeMs = topics.reduce(
        (least, each) => Math.min(least, each.completeMs),
        topics.length > 0 ? Infinity : -Infinity,
      );
      sources.set(name, { topics, completeMs, offsets: new Map() });
    }
    if (sources.size > 0) for (const offsets of services.offsets) yield* readOffsets(offsets, sources);
    const stopped: string[] = [];
    for (const [name, config] of connectors) {
      const source = sources.get(name);
      const repairsItself = source && cluster.isTakeover && isCapture(Object.fromEntries(config));
      if (repairsItself && !cluster.isRehearsal) {
        findings.workloads.push({ kind: "connector", name, isStopped: false, isSelfRepairing: true });
        continue;
      }
      const found = source ? damageOfSource(name, source) : damageOfSink(name, config, recordOf(name), dataTopics);
      const damage: Damage = repairsItself ? {} : found;
      if (source && cluster.isTakeover && !repairsItself && damage.problem === undefined && losesLog(config))
        findings.notes.push(
          `The connector ${printable(name)} fails if the lost cluster had advanced its replication slot beyond the copied offset. \`moldau capture adopt ${printable(shellWord(name))}\` repairs that.`,
        );
      const resume = `moldau connect resume ${shellWord(name)}`;
      const isStopped = !cluster.isTakeover || cluster.isRehearsal === true || damage.problem !== undefined;
      const missingSecrets = [...config].flatMap(([key, value]) => (value.includes(MISSING_SECRET) ? key : []));
      findings.workloads.push({
        kind: "connector",
        name,
        isStopped,
        ...damage,
        ...(isStopped && { resume }),
        ...(missingSecrets.length > 0 && { missingSecrets }),
      });
      if (isStopped) stopped.push(name);
    }
    if (stopped.length > 0) findings.appends.set(topic, stopped.flatMap(stopRecords));
  }
}

/** PostgreSQL discards what a connector has confirmed, and the standby may have an earlier offset. */
function losesLog(config: Config): boolean {
  return /(^|\.)Postgres(Connector)?$/.test(config.get("connector.class")?.trim() ?? "");
}

function stopRecords(name: string): TextRecord[] {
  return [targetStateRecord(name, "STOPPED"), taskCommitRecord(name, 0)];
}

function* readConfigs(topic: string): Reading<Map<string, Config>> {
  const connectors = new Map<string, Config>();
  yield* scan(topic, ({ key, value }) => {
    if (!key.startsWith(ConnectConfigKey.connector)) return;
    const name = key.slice(ConnectConfigKey.connector.length);
    const properties: [string, unknown][] = Object.entries(fieldsOf(value).properties ?? {});
    if (value === null) connectors.delete(name);
    else
      connectors.set(
        name,
        new Map(properties.filter((entry): entry is [string, string] => typeof entry[1] === "string")),
      );
  });
  return connectors;
}

/**
 * The topics that a source connector writes. Its workload record lists those that it has written so far. If nothing shows where
 * it writes, every topic counts.
 */
function outputsOf(
  config: Config,
  record: WorkloadRecord | undefined,
  topics: readonly RestoredTopic[],
): readonly RestoredTopic[] {
  const singleTopic = config.get("topic") ?? config.get("kafka.topic");
  const prefix = config.get("topic.prefix");
  if (config.get("transforms") || !/^[\w.-]+$/.test(singleTopic ?? prefix ?? "")) {
    const declared = record?.isPartial
      ? []
      : (record?.outputs ?? []).filter((name) => name !== config.get("errors.deadletterqueue.topic.name"));
    return declared.length === 0 ? topics : topics.filter(({ name }) => declared.includes(name));
  }
  return topics.filter(({ name }) => (singleTopic === undefined ? name.startsWith(prefix!) : name === singleTopic));
}

/** Reads the offsets of source connectors. They are kept as text, because they may contain 64-bit numbers. */
function* readOffsets(topic: string, sources: ReadonlyMap<string, Source>): Reading {
  const later = (a: TextRecord | undefined, b: TextRecord) => (a && a.timestampMs! > b.timestampMs! ? a : b);
  yield* scan(topic, (record) => {
    // A key is `["connector name",{source partition}]`. The pattern extracts the JSON of the source partition.
    const source = sources.get(fieldsOf(record.key)[0] as string);
    const partition = source && /^\["(?:[^"\\]|\\.)*",(.*)\]$/s.exec(record.key)?.[1];
    if (!partition) return;
    const known = source.offsets.get(partition);
    const safe = record.timestampMs! <= source.completeMs ? later(known?.safe, record) : known?.safe;
    source.offsets.set(partition, { last: later(known?.last, record), safe });
  });
}

/** Detects offsets that are ahead of the restored topics. A source stores an offset after the records that precede it. */
function damageOfSource(name: string, { topics, offsets }: Source): Damage {
  const ahead = [...offsets].filter(([, { last, safe }]) => last.value !== null && last.value !== safe?.value);
  if (ahead.length === 0) return {};
  const lastMs = ahead.reduce((latest, [, { last }]) => Math.max(latest, last.timestampMs!), -Infinity);
  const behind = topics.filter(({ completeMs }) => completeMs < lastMs).map((topic) => topic.name);
  const rewound = ahead.map(([partition, { safe }]) => `{"partition":${partition},"offset":${safe?.value ?? null}}`);
  const command = `moldau connect offsets ${shellWord(name)}`;
  return {
    problem: `its offsets may be ahead of ${listed(behind) || "its topics"}, so it could skip records`,
    repair: [...offsets.values()].some(({ safe }) => safe?.value)
      ? `run \`printf %s ${shellWord(`{"offsets":[${rewound.join()}]}`)} | ${command} --set -\``
      : `run \`${command} --reset\``,
  };
}

function damageOfSink(
  name: string,
  config: Config,
  record: WorkloadRecord | undefined,
  topics: readonly RestoredTopic[],
): Damage {
  const target = record?.offsetsTarget ?? guessOffsetsTarget(config);
  const names =
    config
      .get("topics")
      ?.trim()
      .split(/\s*,\s*/)
      .filter(Boolean) ?? [];
  const reused = topics.filter((topic) => !topic.keepsOffsets && (names.length === 0 || names.includes(topic.name)));
  if (!target || reused.length === 0) return {};
  return {
    problem: `its target identifies records by their offsets, which ${listed(reused.map((topic) => topic.name))} may now use for other records`,
    repair: `configure a new ${target}, and run \`moldau connect offsets ${shellWord(name)} --reset\``,
  };
}

/**
 * Guesses what in a sink's target is named after offsets. This is for sinks without a workload record that says so
 * (`RestoredCluster.records`), such as those of Kafka's workers.
 */
function guessOffsetsTarget(config: Config): string | undefined {
  const type = config.get("connector.class") ?? "";
  if (/(S3|Hdfs3?|Directory)Sink/i.test(type)) return "topics.dir";
  if (/(Elasticsearch|Opensearch)Sink/i.test(type)) return "index";
  return (config.get("pk.mode") ?? config.get("primary.key.mode"))?.toLowerCase() === "kafka" ? "table" : undefined;
}
