// Produces the inputs of a case, and compares its outputs. Their formats come from a local copy of the case's catalog.
import type { Producer } from "@moldau/client";
import type { JsonObject } from "@moldau/schema-language";
import {
  applyCommand,
  EMPTY_CATALOG,
  type FunctionRegistry,
  type Properties,
  type Source,
  type Statement,
} from "@moldau/sql";
import { isCommand, kafkaPorts, type Ports, prepare } from "@moldau/sql-engine";
import { Difference } from "../compare";
import { checkRecords, encodeRecord, type TestRecord } from "../records";
import { requiredTextOf } from "../test-file";
import type { TestTarget } from "./case-resources";

const FETCH_BYTES = 1024 * 1024;

export interface RecordTarget extends TestTarget {
  readonly functions: FunctionRegistry;
  /** Each case has its own producer, because it creates its topics again. */
  createProducer(): Producer;
}

export class CaseRecords {
  private catalog = EMPTY_CATALOG;
  private readonly ports: Ports;

  constructor(
    private readonly target: RecordTarget,
    private unsent: readonly JsonObject[],
    private readonly properties: Properties,
  ) {
    this.ports = kafkaPorts(target.admin, target.registry);
  }

  /** Applies a statement to the local catalog, so that the formats of its topics are known. Call it after the server has run it. */
  async learn(statement: Statement): Promise<void> {
    if (!isCommand(statement) || statement.kind === "controlQuery") return;
    const { catalog, ports, properties } = this;
    const session = { catalog, ports, properties, functions: this.target.functions };
    this.catalog = applyCommand(catalog, await prepare(statement, session, { dryRun: true })).catalog;
  }

  /** Produces the inputs if the formats of all their topics are known. */
  async produceKnown(): Promise<void> {
    if (this.unsent.every((entry) => this.findSource(topicOf(entry)))) await this.produceAll();
  }

  async produceAll(): Promise<void> {
    const entries = this.unsent;
    this.unsent = [];
    if (entries.length === 0) return;
    const producer = this.target.createProducer();
    try {
      for (const entry of entries) {
        const source = this.sourceOf(topicOf(entry));
        await producer.send({ ...(await encodeRecord(entry, source, this.ports.registry!)), topic: source.topic });
      }
    } finally {
      await producer.close();
    }
  }

  /** For each partition of these sources that has records, the offset after its last record. */
  async endsOf(names: readonly string[]): Promise<{ topic: string; partition: number; offset: number }[]> {
    const topics = names.flatMap((name) => this.catalog.sources.get(name)?.topic ?? []);
    const partitions = (await Promise.all(topics.map((topic) => this.read(topic)))).flat();
    return partitions.flatMap((records) =>
      records.slice(-1).map(({ topic, partition, offset }) => ({ topic, partition, offset: offset + 1 })),
    );
  }

  /** The records of several partitions are merged by timestamp. @throws Difference */
  async check(outputs: readonly JsonObject[]): Promise<void> {
    for (const topic of new Set(outputs.map(topicOf))) {
      const partitions = await this.read(topic);
      const records: TestRecord[] = partitions.flat();
      if (partitions.length > 1) records.sort((a, b) => a.timestampMs - b.timestampMs);
      const expected = outputs.filter((entry) => topicOf(entry) === topic);
      await checkRecords(expected, records, this.sourceOf(topic), this.ports.registry!);
    }
  }

  /** The committed records of each partition. */
  private async read(topic: string) {
    const { admin } = this.target;
    const { partitions } = (await admin.describeTopics([topic]))[0]!;
    const readPartition = async ({ partition }: { partition: number }) => {
      const pages = [];
      for (let offset = 0; ;) {
        const options = { bytesMax: FETCH_BYTES, isolation: "read_committed" } as const;
        const { records, nextOffset } = await admin.readRecords({ topic, partition, offset }, options);
        if (nextOffset <= offset) return pages.flat();
        pages.push([...records]);
        offset = nextOffset;
      }
    };
    return Promise.all(partitions.map(readPartition));
  }

  private findSource(topic: string): Source | undefined {
    return [...this.catalog.sources.values()].find((source) => source.topic === topic);
  }

  private sourceOf(topic: string): Source {
    const source = this.findSource(topic);
    if (source === undefined) throw new Difference(`No stream or table has the topic ${topic}.`);
    return source;
  }
}

function topicOf(entry: JsonObject): string {
  return requiredTextOf(entry, "topic");
}
