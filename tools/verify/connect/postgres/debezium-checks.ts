// Runs Debezium in a Java worker beside the connector in Moldau's worker, on the same database.
import assert from "node:assert/strict";
import { formerDefaultsOf } from "@moldau/extensions";
import { type LocalCluster, startLocalCluster, until } from "../../../support/cluster";
import { compareEvents } from "../../../support/connect/compare-events";
import type { ConnectApi } from "../../../support/connect/connect-api";
import { debeziumVersion, startJavaWorker } from "../../../support/connect/java-worker";
import { startMoldauWorker } from "../../../support/connect/moldau-worker";
import type { PostgresServer } from "../../../support/connect/postgres-server";
import { type Check, followTopic, prepare, routeTo, type TopicEvent } from "./setup";
import { changes, tables, variants } from "./workload";

interface Bench {
  readonly server: PostgresServer;
  readonly cluster: LocalCluster;
  readonly apis: Readonly<Record<"debezium" | "moldau", ConnectApi>>;
}

/** The time at which the connector processed a change. */
const PROCESSING_TIMES = ["payload.ts_ms", "payload.ts_us", "payload.ts_ns"];
/** Each connector has its own snapshot. In streamed events, these fields are compared too. */
const SNAPSHOT_FIELDS = ["ts_ms", "ts_us", "ts_ns", "lsn", "txId", "sequence"].map((field) => `source.${field}`);

/** The manual lists these differences. */
const KNOWN_DIFFERENCES = [
  /headers\.__debezium\.context\./,
  // This header names a value that is missing, because some types cannot hold a placeholder.
  /headers\.__moldau\.unavailable/,
  // Debezium's null relies on converters that replace it with the default, `false`. Moldau's converters keep NULLs.
  /source\.snapshot: expected null, but got 'false'/,
  // Debezium's snapshot has a generated column that its stream lacks, so the column goes stale in a copy.
  /^\w+ snapshot: .*\btwice\b/,
  // Debezium names a Java object as the collection of a logical decoding message.
  /data_collection: expected 'io\.debezium\.connector\.postgresql\.LogicalDecodingMessageMonitor/,
  // Debezium's schema changes after the snapshot, although the table does not.
  /^doubles .*fields\[v\]\.parameters\.__debezium\.source\.column\.(length|scale)/,
  // Moldau reads an unchanged large value from the table.
  /stream: .*after\.(body|data|words|numbers)\b/,
];

interface Payload {
  readonly op?: string;
  readonly after?: { readonly id: number; readonly age?: number } | null;
  readonly source?: { readonly snapshot: string | null };
  readonly data_collections?: { data_collection: string }[] | null;
}

const payloadOf = ({ value }: TopicEvent): Payload => (value as { payload: Payload | null } | null)?.payload ?? {};

/** Debezium writes no repair after a truncation. A tombstone belongs to the event before it. */
function withoutRepairs(events: readonly TopicEvent[]): TopicEvent[] {
  const isRepair = (event?: TopicEvent) => event && payloadOf(event).source?.snapshot === "incremental";
  return events.filter((event, index) => !isRepair(event.value === null ? events[index - 1] : event));
}

/** Waits until the events of a topic are complete. @throws if the connector fails */
async function untilEvents(
  api: ConnectApi,
  name: string,
  poll: () => Promise<TopicEvent[]>,
  holds: (payloads: Payload[]) => boolean,
) {
  await until(
    `the events of ${name} arrive`,
    async () => (await api.healthyStatus(name)) && holds(withoutRepairs(await poll()).map(payloadOf)),
    {
      timeoutMs: 120_000,
    },
  );
}

async function compareVariants({ server, cluster, apis }: Bench): Promise<string> {
  const { config, sql } = await prepare(server, tables);
  const runs = [];
  for (const [variant, keys] of Object.entries(variants)) {
    for (const [side, api] of Object.entries(apis)) {
      const name = `${side}_${variant}`;
      const topic = await followTopic(cluster.bootstrap, name);
      await api.put(name, {
        ...config,
        // What a connector of an earlier release gets must give it Debezium's events.
        ...(api === apis.moldau && { ...formerDefaultsOf(config), "publication.autocreate.mode": "all_tables" }),
        ...keys,
        ...routeTo(name),
        "topic.prefix": variant,
        "slot.name": name,
        "publication.name": name,
      });
      runs.push({ variant, name, api, topic });
    }
  }
  for (const { api, name, topic } of runs) {
    await untilEvents(api, name, topic.poll, (payloads) => payloads.some(({ source }) => source?.snapshot === "last"));
  }
  for (const change of changes) await sql(change);
  for (const { api, name, topic, variant } of runs) {
    const trailing = variants[variant]!["provide.transaction.metadata"] ? 1 : 0;
    await untilEvents(api, name, topic.poll, (payloads) => payloads.at(-1 - trailing)?.after?.age === 99);
    await topic.close();
    await api.delete(name);
    // Debezium lists the tables of a transaction in the order of a hash map.
    for (const event of topic.events)
      payloadOf(event).data_collections?.sort((a, b) => (a.data_collection < b.data_collection ? -1 : 1));
  }

  const differences: string[] = [];
  let count = 0;
  for (const variant of Object.keys(variants)) {
    const [expected, actual] = runs
      .filter((run) => run.variant === variant)
      .map(({ topic }) => withoutRepairs(topic.events));
    for (const isSnapshot of [true, false]) {
      const part = (events: TopicEvent[]) => events.filter((event) => (payloadOf(event).op === "r") === isSnapshot);
      const ignored = isSnapshot ? [...PROCESSING_TIMES, ...SNAPSHOT_FIELDS] : PROCESSING_TIMES;
      const lines = compareEvents({ expected: part(expected!), actual: part(actual!) }, ignored);
      differences.push(...lines.map((line) => `${variant} ${isSnapshot ? "snapshot" : "stream"}: ${line}`));
    }
    count += expected!.length;
  }
  const unexpected = differences.filter((line) => !KNOWN_DIFFERENCES.some((known) => known.test(line)));
  assert.ok(unexpected.length === 0, unexpected.slice(0, 40).join("\n"));
  return `${count} records in ${Object.keys(variants).length} configurations`;
}

/** Moves a connector back and forth with its slot and offsets. The first move follows the snapshot directly. */
async function handOver({ server, cluster, apis }: Bench): Promise<void> {
  const {
    config,
    database: name,
    sql,
  } = await prepare(server, "CREATE TABLE t (id int PRIMARY KEY); INSERT INTO t VALUES (1), (2), (3)");
  const topic = await followTopic(cluster.bootstrap, `${name}.public.t`);
  for (const api of Object.values(apis))
    await api.call("POST", "/connectors", { name, config, initial_state: "STOPPED" });
  let rows = 3;
  let offsets: unknown;
  for (const api of [apis.debezium, apis.moldau, apis.debezium, apis.moldau]) {
    if (offsets) {
      await sql(`INSERT INTO t SELECT generate_series(${rows + 1}, ${(rows += 3)})`);
      await api.call("PATCH", `/connectors/${name}/offsets`, { offsets });
    }
    await api.call("PUT", `/connectors/${name}/resume`);
    await untilEvents(api, name, topic.poll, (payloads) => payloads.at(-1)?.after?.id === rows);
    await api.stop(name);
    offsets = await api.offsets(name);
  }
  await topic.close();
  const expected = Array.from({ length: rows }, (_, index) => `${index < 3 ? "r" : "c"}${index + 1}`);
  assert.deepEqual(
    topic.events.map(payloadOf).map(({ op, after }) => `${op}${after?.id}`),
    expected,
  );
}

async function compare(server: PostgresServer): Promise<string> {
  const cluster = await startLocalCluster();
  const start = (group: string) => ({
    bootstrap: cluster.bootstrap.join(),
    properties: { "group.id": group, "value.converter.replace.null.with.default": false },
  });
  const starts = [
    startJavaWorker({ ...start("debezium"), debezium: true }),
    startMoldauWorker(start("moldau")),
  ] as const;
  try {
    const [debezium, moldau] = await Promise.all(starts);
    const bench = { server, cluster, apis: { debezium: debezium.api, moldau: moldau.api } };
    const result = await compareVariants(bench);
    await handOver(bench);
    return result;
  } finally {
    await Promise.allSettled(starts.map(async (worker) => (await worker).stop("SIGKILL")));
    await cluster.stop();
  }
}

export const debeziumChecks: Record<string, Check> = {
  [`the events equal those of Debezium ${debeziumVersion}, and each continues from the other's offsets`]: compare,
};
