// The topics and schemas that a case's statements expect to exist. Each is created just before the first statement that uses it, so that
// it can take that statement's PARTITIONS, and so that schemas get their ids in the order of the statements, as in ksqlDB's runner.
import { type FormatName, formatTraits } from "@moldau/rows";
import type { SchemaSource } from "@moldau/schema-codecs";
import { type JsonObject, printJson } from "@moldau/schema-language";
import { sourceNamesOf, type Statement, WithClause } from "@moldau/sql";
import { type MemoryPorts, type Sample, subjectOf } from "@moldau/sql-engine";
import { integerOf, objectsOf, requiredTextOf, textOf } from "./test-file";

/** The default partition count. Unless a case is distributed, it only affects the catalog, and all records go to one partition. */
const PARTITIONS = 4;

export class CaseTopics {
  private constructor(
    private readonly entries: ReadonlyMap<string, JsonObject>,
    private readonly ports: MemoryPorts,
  ) {}

  /** `entries` are the case's `topics`. Its `inputs` are the samples from which a query infers an undeclared source. */
  static async of(
    entries: readonly JsonObject[],
    inputs: ReadonlyMap<string, readonly JsonObject[]>,
    ports: MemoryPorts,
  ): Promise<CaseTopics> {
    for (const [topic, records] of inputs) ports.topics.samples.set(topic, records.map(sampleOf));
    const topics = new CaseTopics(new Map(entries.map((entry) => [requiredTextOf(entry, "name"), entry])), ports);
    // A statement may name the id of another topic's schema.
    for (const entry of entries)
      if (entry.has("keySchemaId") || entry.has("valueSchemaId")) await topics.register(entry);
    return topics;
  }

  async createFor(statement: Statement): Promise<void> {
    if (statement.kind === "createAsSelect" || statement.kind === "insertSelect") {
      const names = sourceNamesOf(statement.query).map(({ text }) => text.toUpperCase());
      const known = [...this.entries.keys(), ...this.ports.topics.samples.keys()];
      for (const topic of known) if (names.includes(topic.toUpperCase())) await this.create(topic);
    }
    if (statement.kind !== "createSource" && statement.kind !== "createAsSelect") return;
    const clause = new WithClause(statement);
    const topic = clause.topic() ?? statement.name.text;
    if (statement.kind === "createSource" || this.entries.has(topic)) await this.create(topic, clause);
  }

  private async create(topic: string, clause?: WithClause): Promise<void> {
    const { topics } = this.ports;
    if (await topics.describe(topic)) return;
    const entry = this.entries.get(topic);
    // With PARTITIONS, the statement creates the topic itself.
    if (!entry && clause?.has("PARTITIONS")) return;
    await topics.create(topic, {
      partitions: (entry && integerOf(entry, "partitions")) ?? clause?.integer("PARTITIONS") ?? PARTITIONS,
      replicas: (entry && integerOf(entry, "replicas")) ?? clause?.integer("REPLICAS"),
    });
    if (entry) await this.register(entry);
  }

  private async register(entry: JsonObject): Promise<void> {
    for (const role of ["key", "value"] as const) {
      const text = textOf(entry, `${role}Schema`);
      const format = (textOf(entry, `${role}Format`) ?? textOf(entry, "format") ?? "AVRO").toUpperCase();
      const schemaType = format === "JSON" ? format : formatTraits[format as FormatName]?.schemaType;
      if (text === undefined || schemaType === undefined) continue;
      // The schema of an Avro primitive is a JSON string.
      const schema = /^\w+$/.test(text) ? printJson(text) : text;
      await this.ports.registry.register(
        subjectOf(requiredTextOf(entry, "name"), role),
        { schemaType, schema, references: referencesOf(entry, `${role}SchemaReferences`) },
        integerOf(entry, `${role}SchemaId`),
      );
    }
  }
}

function referencesOf(entry: JsonObject, list: string): NonNullable<SchemaSource["references"]> {
  return objectsOf(entry, list).flatMap((each) => [
    ...referencesOf(each, "references"),
    { name: requiredTextOf(each, "name"), schema: requiredTextOf(each, "schema") },
  ]);
}

function sampleOf(entry: JsonObject): Sample {
  const [key, value] = [textOf(entry, "key"), entry.get("value") ?? null];
  return {
    key: key === undefined ? null : Buffer.from(key),
    value: value === null ? null : Buffer.from(printJson(value)),
  };
}
