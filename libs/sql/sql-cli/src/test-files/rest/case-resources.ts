// The topics, schemas, sources and queries of one case. Only what the case has created is removed, so that a case
// cannot damage a cluster that has other users.
import type { Admin } from "@moldau/client";
import { isArray, isObject, type Json, type JsonObject, printJson } from "@moldau/schema-language";
import type { RegistryClient } from "@moldau/serdes";
import { quoteName, type Statement } from "@moldau/sql";
import type { SqlClient } from "../../sql-client";
import { integerOf } from "../test-file";

export interface TestTarget {
  readonly sql: SqlClient;
  readonly admin: Admin;
  readonly registry: RegistryClient;
}

const SCHEMA_TYPES: Readonly<Record<string, string>> = {
  AVRO: "AVRO",
  PROTOBUF: "PROTOBUF",
  JSON: "JSON",
  JSON_SR: "JSON",
};
/** The partitions of a topic for which the case gives no number. */
const PARTITIONS = 4;
const CLEAN_UP_MS = 60_000;

export class CaseResources {
  /** The registry's id for each schema id that the case names. */
  readonly schemaIds = new Map<string, number>();
  private readonly topics = new Set<string>();
  private readonly subjects = new Set<string>();
  /** The streams and tables whose topics their queries have created. */
  private readonly sinks = new Set<string>();
  /** The statements that undo those of the case, in the order in which they must run. */
  private readonly undo: string[] = [];

  private constructor(
    private readonly target: TestTarget,
    private readonly existing: { topics: ReadonlySet<string>; subjects: ReadonlySet<string> },
  ) {}

  static async open(target: TestTarget): Promise<CaseResources> {
    const [topics, subjects] = await Promise.all([target.admin.listTopics(), subjectsOf(target.registry, true)]);
    return new CaseResources(target, { topics: new Set(topics.map(({ name }) => name)), subjects });
  }

  /** Creates an entry of the case's `topics`, and registers its schemas. */
  async createTopic(topic: JsonObject): Promise<void> {
    const name = topic.get("name") as string;
    this.claimTopic(name);
    await this.target.admin.createTopic({ name, partitions: integerOf(topic, "partitions") ?? PARTITIONS });
    for (const part of ["key", "value"]) {
      const schema = topic.get(`${part}Schema`);
      if (schema === undefined) continue;
      const format = topic.get(`${part}Format`) ?? topic.get("format");
      const { id } = await this.register(`${name}-${part}`, format, schema, topic.get(`${part}SchemaReferences`));
      const named = topic.get(`${part}SchemaId`);
      if (named !== undefined) this.schemaIds.set(printJson(named), id);
    }
  }

  /** Call it before a statement runs. Creates the topic that the statement expects to exist. */
  async prepareFor(statement: Statement): Promise<void> {
    if (statement.kind !== "createSource" && statement.kind !== "createAsSelect") return;
    const property = (name: string) => statement.properties.find((each) => each.name.text.toUpperCase() === name);
    const topic = String(property("KAFKA_TOPIC")?.value.value ?? statement.name.text);
    if (this.topics.has(topic)) return;
    this.claimTopic(topic);
    if (statement.kind === "createAsSelect") this.sinks.add(statement.name.text);
    else if (property("KAFKA_TOPIC") && !property("RETENTION_MS")) {
      await this.target.admin.createTopic({
        name: topic,
        partitions: Number(property("PARTITIONS")?.value.value ?? PARTITIONS),
      });
    }
  }

  /** Call it after a statement has succeeded. */
  onCreated(statement: Statement, queryId: string | undefined): void {
    if (statement.kind === "createSource" || statement.kind === "createAsSelect") {
      // With DELETE TOPIC, the server waits until the query has stopped, which could otherwise create its topic again.
      const ending = this.sinks.has(statement.name.text) ? " DELETE TOPIC;" : ";";
      this.undo.unshift(`DROP ${statement.sourceKind} IF EXISTS ${quoteName(statement.name.text)}${ending}`);
    } else if (statement.kind === "createType")
      this.undo.unshift(`DROP TYPE IF EXISTS ${quoteName(statement.name.text)};`);
    else if (statement.kind === "insertSelect" && queryId) this.undo.unshift(`TERMINATE ${quoteName(queryId)};`);
  }

  async close(): Promise<void> {
    const { sql, admin, registry } = this.target;
    if (this.undo.length > 0) await sql.execute({ ksql: this.undo.join("\n") }, AbortSignal.timeout(CLEAN_UP_MS));
    const [topics, live, subjects] = await Promise.all([
      admin.listTopics(),
      subjectsOf(registry),
      subjectsOf(registry, true),
    ]);
    await Promise.all(topics.filter(({ name }) => this.topics.has(name)).map(({ name }) => admin.deleteTopic(name)));
    // A schema is deleted before those that it refers to.
    for (const subject of [...this.subjects].filter((each) => subjects.has(each))) {
      const path = `/subjects/${encodeURIComponent(subject)}`;
      if (live.has(subject)) await registry.request("DELETE", path);
      await registry.request("DELETE", `${path}?permanent=true`);
    }
  }

  private claimTopic(name: string): void {
    if (this.existing.topics.has(name))
      throw new Error(`Topic ${name} exists already, and a case must create its own.`);
    this.claimSubject(`${name}-key`);
    this.claimSubject(`${name}-value`);
    this.topics.add(name);
  }

  private claimSubject(name: string): void {
    if (this.existing.subjects.has(name))
      throw new Error(`Subject ${name} exists already, and a case must create its own.`);
    this.subjects.add(name);
  }

  private async register(subject: string, format: Json | undefined, schema: Json, referred: Json | undefined) {
    this.claimSubject(subject);
    const references: { name: string; subject: string; version: number }[] = [];
    for (const each of isArray(referred) ? referred.filter(isObject) : []) {
      const name = each.get("name") as string;
      await this.register(name, each.get("format"), each.get("schema")!, each.get("references"));
      references.push({ name, subject: name, version: 1 });
    }
    const schemaType = SCHEMA_TYPES[typeof format === "string" ? format.toUpperCase() : "AVRO"];
    const body = { schemaType, schema: typeof schema === "string" ? schema : printJson(schema), references };
    return this.target.registry.request<{ id: number }>(
      "POST",
      `/subjects/${encodeURIComponent(subject)}/versions`,
      body,
    );
  }
}

async function subjectsOf(registry: RegistryClient, withDeleted = false): Promise<Set<string>> {
  return new Set(await registry.request<string[]>("GET", `/subjects?deleted=${withDeleted}`));
}
