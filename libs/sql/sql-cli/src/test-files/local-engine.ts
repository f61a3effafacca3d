// A catalog and its queries in memory. Each record passes through all queries before the next one is produced.
import {
  applyCommand,
  EMPTY_CATALOG,
  type LogEntry,
  type PersistentQuery,
  type Source,
  type Statement,
} from "@moldau/sql";
import {
  deleteTopicOf,
  failureHandler,
  memoryPorts,
  prepare,
  recordOfValues,
  type Session,
  topologyOf,
} from "@moldau/sql-engine";
import { TopologyTestDriver } from "@moldau/streams";
import type { TestRecord } from "./records";

const RECORDS_MAX = 200_000;

export class LocalEngine {
  catalog = EMPTY_CATALOG;
  readonly ports = memoryPorts();
  readonly processingLog: LogEntry[] = [];
  private readonly drivers = new Map<PersistentQuery, TopologyTestDriver>();
  private readonly records = new Map<string, TestRecord[]>();
  /** Records of INSERT … VALUES wait for the last statement, so that later queries read them too. */
  private readonly inserted: (readonly [topic: string, record: TestRecord])[] = [];

  private recordCount = 0;

  constructor(private readonly options: Pick<Session, "functions" | "properties">) {}

  /** Those of the catalog, and those that queries have inferred from topics. */
  get sources(): Source[] {
    return [...this.catalog.sources.values(), ...[...this.catalog.queries.values()].flatMap(({ sources }) => sources)];
  }

  /** @throws SqlError */
  async execute(statement: Statement, text: string): Promise<void> {
    const session = { ...this.options, catalog: this.catalog, ports: this.ports };
    if (statement.kind === "insertValues") {
      const { topic, key, value, ...rest } = await recordOfValues(statement, session);
      const bytesOf = (data: typeof key) => (typeof data === "string" ? Buffer.from(data) : data);
      this.inserted.push([topic, { ...rest, key: bytesOf(key), value: bytesOf(value) }]);
      return;
    }
    const command = await prepare(statement, session, { text });
    ({ catalog: this.catalog } = applyCommand(this.catalog, command));
    await deleteTopicOf(command, this);
  }

  /** Starts the queries of the catalog. Call it once, after the last statement. */
  async start(): Promise<void> {
    const log = (entry: LogEntry) => void this.processingLog.push(entry);
    for (const query of this.catalog.queries.values()) {
      if (query.isPaused) continue;
      const { topology } = topologyOf(query, { ...this.options, registry: this.ports.registry, log });
      // Without a cache, every update is a result.
      const options = { applicationId: query.id, cacheBytesMax: 0, onFailure: failureHandler(log, query.properties) };
      this.drivers.set(query, await TopologyTestDriver.create(topology, options));
    }
    for (const [topic, record] of this.inserted.splice(0)) await this.produce(topic, record);
  }

  /** @throws StreamsError if a query fails */
  async produce(topic: string, record: TestRecord): Promise<void> {
    if (++this.recordCount > RECORDS_MAX)
      throw new Error(`The queries have written ${RECORDS_MAX} records. Do they form a cycle?`);
    if (!this.records.get(topic)?.push(record)) this.records.set(topic, [record]);
    for (const [{ sources, sink }, driver] of this.drivers) {
      if (!sources.some((source) => source.topic === topic)) continue;
      driver.createInputTopic<Uint8Array, Uint8Array>(topic).pipeRecord(record);
      await driver.settled();
      const results = driver.createOutputTopic<Uint8Array, Uint8Array>(sink.topic).readRecordsToList();
      for (const result of results) await this.produce(sink.topic, result);
    }
  }

  recordsOf(topic: string): readonly TestRecord[] {
    return this.records.get(topic) ?? [];
  }

  /** The repartition and changelog topics to which queries have written. */
  internalTopics(): string[] {
    return [...this.drivers].flatMap(([{ sink }, driver]) =>
      [...driver.producedTopicNames()].filter((topic) => topic !== sink.topic),
    );
  }

  close(): void {
    for (const driver of this.drivers.values()) driver.close();
  }
}
