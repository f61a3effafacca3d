// A catalog and its queries in memory. Each record passes through all queries before the next one is produced.
import { addTo, partitionOfKey } from "@moldau/base";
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
  failurePolicyOf,
  memoryPorts,
  prepare,
  recordOfValues,
  type Session,
  topologyOf,
} from "@moldau/sql-engine";
import { type Topology, TopologyTestDriver } from "@moldau/streams";
import { PartitionedQuery } from "./partitioned-query";
import { type TestRecord, withoutWindow } from "./records";

type OnFailure = ReturnType<typeof failureHandler>;

const RECORDS_MAX = 200_000;

/** A running query. */
interface Driver {
  /** Returns the records of the query's sink. */
  process(topic: string, record: TestRecord): Promise<TestRecord[]>;
  /** The topics to which the query has written. */
  topics(): Iterable<string>;
  close(): void;
}

export interface EngineOptions extends Pick<Session, "functions" | "properties"> {
  /** Gives each topic its partitions, and restarts the queries before each record. */
  readonly isDistributed?: boolean;
}

export class LocalEngine {
  catalog = EMPTY_CATALOG;
  readonly ports = memoryPorts();
  readonly processingLog: LogEntry[] = [];
  private readonly drivers = new Map<PersistentQuery, Driver>();
  private readonly records = new Map<string, TestRecord[]>();
  /** Records of INSERT … VALUES wait for the last statement, so that later queries read them too. */
  private readonly inserted: (readonly [topic: string, record: TestRecord])[] = [];

  private recordCount = 0;

  constructor(private readonly options: EngineOptions) {}

  /** The sources of the catalog, and those that queries have inferred from topics. */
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
      const onFailure = failureHandler(log, failurePolicyOf(query));
      const start = this.options.isDistributed
        ? this.startPartitioned(query, topology, onFailure)
        : startSingle(query, topology, onFailure);
      this.drivers.set(query, await start);
    }
    for (const [topic, record] of this.inserted.splice(0)) await this.produce(topic, record);
  }

  /** @throws StreamsError if a query fails */
  async produce(topic: string, record: TestRecord): Promise<void> {
    if (++this.recordCount > RECORDS_MAX)
      throw new Error(`The queries have written ${RECORDS_MAX} records. Do they form a cycle?`);
    addTo(this.records, topic, record);
    for (const [{ sources, sink }, driver] of this.drivers) {
      if (!sources.some((source) => source.topic === topic)) continue;
      for (const result of await driver.process(topic, record)) await this.produce(sink.topic, result);
    }
  }

  recordsOf(topic: string): readonly TestRecord[] {
    return this.records.get(topic) ?? [];
  }

  /** The repartition and changelog topics to which queries have written. */
  internalTopics(): string[] {
    return [...this.drivers].flatMap(([{ sink }, driver]) =>
      [...driver.topics()].filter((topic) => topic !== sink.topic),
    );
  }

  close(): void {
    for (const driver of this.drivers.values()) driver.close();
  }

  /** Spreads the records of a source round-robin over its partitions, unless the query's plan relies on the placement of keys. */
  private async startPartitioned(
    { id, sink, plan: choices }: PersistentQuery,
    topology: Topology,
    onFailure: OnFailure,
  ): Promise<Driver> {
    const plan = topology.plan(id);
    await Promise.all(plan.prepareSerdes());
    const partitionsOf = (topic: string) => this.ports.topics.shapes.get(topic)?.partitions;
    const query = new PartitionedQuery(plan, partitionsOf, onFailure);
    const topics = new Set<string>();
    const partitionOf = (topic: string, { key }: TestRecord): number => {
      const isPlaced = choices !== undefined && choices.version !== 1 && choices.placedTopics.includes(topic);
      const count = partitionsOf(topic)!;
      if (!isPlaced || key === null) return this.recordsOf(topic).length % count;
      const { window } = this.sources.find((source) => source.topic === topic)!;
      return partitionOfKey(withoutWindow(key, window), count);
    };
    return {
      async process(topic, record) {
        const written = await query.process({ ...record, topic, partition: partitionOf(topic, record) });
        for (const each of written) topics.add(each.topic);
        return written.filter((each) => each.topic === sink.topic);
      },
      topics: () => topics,
      close: () => query.close(),
    };
  }
}

async function startSingle({ id, sink }: PersistentQuery, topology: Topology, onFailure: OnFailure): Promise<Driver> {
  // Without a cache, every update is a result.
  const driver = await TopologyTestDriver.create(topology, { applicationId: id, cacheBytesMax: 0, onFailure });
  return {
    async process(topic, record) {
      driver.createInputTopic<Uint8Array, Uint8Array>(topic).pipeRecord(record);
      await driver.settled();
      return driver.createOutputTopic<Uint8Array, Uint8Array>(sink.topic).readRecordsToList();
    },
    topics: () => driver.producedTopicNames(),
    close: () => driver.close(),
  };
}
