// Runs a case without a broker: its statements, then its inputs one by one, then its checks.
import { formatTraits, type FormatName } from "@moldau/rows";
import type { SchemaSource } from "@moldau/schema-codecs";
import { type JsonObject, printJson } from "@moldau/schema-language";
import {
  FunctionRegistry,
  parseStatement,
  type Source,
  splitScript,
  SqlError,
  type Statement,
  WithClause,
} from "@moldau/sql";
import { type MemoryPorts, subjectOf } from "@moldau/sql-engine";
import { StreamsError } from "@moldau/streams";
import { Difference } from "./compare";
import { LocalEngine } from "./local-engine";
import { checkPostConditions } from "./post-conditions";
import { checkRecords, encodeRecord } from "./records";
import { integerOf, listOf, objectOf, objectsOf, plainText, requiredTextOf, TestFileError, textOf } from "./test-file";

/** As in ksqlDB's test runner. It only affects what the catalog reports and checks: records all go to one partition. */
const PARTITIONS = 4;

/** Rejects with the first difference, or with an error that the case does not expect. */
export async function runQueryCase(
  body: JsonObject,
  { functions = new FunctionRegistry() }: { functions?: FunctionRegistry | undefined } = {},
): Promise<void> {
  const properties = Object.fromEntries(
    [...objectOf(body, "properties")].map(([name, value]) => [name, plainText(value)]),
  );
  const engine = new LocalEngine({ functions, properties });
  const expectsError = body.has("expectedException");
  try {
    await run(body, engine);
  } catch (error) {
    if (expectsError && (error instanceof SqlError || error instanceof StreamsError)) return;
    throw error;
  } finally {
    engine.close();
  }
  if (expectsError) throw new Difference(`An error was expected: ${printJson(body.get("expectedException")!)}`);
  await checkOutputs(body, engine);
  await checkPostConditions(objectOf(body, "post"), engine);
}

async function run(body: JsonObject, engine: LocalEngine): Promise<void> {
  const { ports } = engine;
  const inputs = objectsOf(body, "inputs");
  const statements = listOf(body, "statements").flatMap((text) => splitScript(plainText(text)));
  if (statements.length === 0) throw new TestFileError('the test needs a list "statements"');
  for (const topic of objectsOf(body, "topics")) await createTopic(topic, ports);
  for (const [topic, entries] of byTopic(inputs)) {
    // A query may read a topic that no statement declares.
    const sampleOf = (entry: JsonObject) => ({
      key: textOf(entry, "key") === undefined ? null : Buffer.from(textOf(entry, "key")!),
      value: textOf(entry, "value") === undefined ? null : Buffer.from(printJson(entry.get("value")!)),
    });
    ports.topics.samples.set(topic, entries.map(sampleOf));
  }
  for (const { text, firstLine } of statements) {
    const statement = parseStatement(text, firstLine);
    await createImpliedTopics(statement, ports);
    await engine.execute(statement, text);
  }
  await engine.start();
  for (const entry of inputs) {
    const source = sourceOfTopic(requiredTextOf(entry, "topic"), engine);
    await engine.produce(source.topic, await encodeRecord(entry, source, ports.registry));
  }
}

function byTopic(entries: readonly JsonObject[]): Map<string, JsonObject[]> {
  const groups = new Map<string, JsonObject[]>();
  for (const entry of entries) {
    const topic = requiredTextOf(entry, "topic");
    if (!groups.get(topic)?.push(entry)) groups.set(topic, [entry]);
  }
  return groups;
}

async function createTopic(entry: JsonObject, { topics, registry }: MemoryPorts): Promise<void> {
  const name = requiredTextOf(entry, "name");
  await topics.create(name, {
    partitions: integerOf(entry, "partitions") ?? PARTITIONS,
    replicas: integerOf(entry, "replicas"),
  });
  for (const role of ["key", "value"] as const) {
    const schema = textOf(entry, `${role}Schema`);
    const format = textOf(entry, `${role}Format`) ?? textOf(entry, "format") ?? "AVRO";
    const schemaType = formatTraits[format.toUpperCase() as FormatName]?.schemaType;
    if (schema === undefined || schemaType === undefined) continue;
    const references = referencesOf(entry, `${role}SchemaReferences`);
    await registry.register(
      subjectOf(name, role),
      { schemaType, schema, references },
      integerOf(entry, `${role}SchemaId`),
    );
  }
}

function referencesOf(entry: JsonObject, list: string): NonNullable<SchemaSource["references"]> {
  return objectsOf(entry, list).flatMap((each) => [
    ...referencesOf(each, "references"),
    { name: requiredTextOf(each, "name"), schema: requiredTextOf(each, "schema") },
  ]);
}

/** A test need not list the topics that its statements read. */
async function createImpliedTopics(statement: Statement, { topics }: MemoryPorts): Promise<void> {
  const implied: string[] = [];
  if (statement.kind === "createSource") {
    const clause = new WithClause(statement);
    const topic = clause.topic();
    if (topic !== undefined && !clause.has("PARTITIONS")) implied.push(topic);
  } else if (statement.kind === "createAsSelect" || statement.kind === "insertSelect") {
    const { from, joins } = statement.query;
    const names = [from, ...joins.map(({ right }) => right)].map(({ name }) => name.text.toUpperCase());
    implied.push(...[...topics.samples.keys()].filter((topic) => names.includes(topic.toUpperCase())));
  }
  for (const topic of implied) await topics.create(topic, { partitions: PARTITIONS });
}

function sourceOfTopic(topic: string, { sources }: LocalEngine): Source {
  const source = sources.find((each) => each.topic === topic);
  if (!source) throw new Difference(`No stream or table has the topic ${topic}.`);
  return source;
}

/** An empty list of outputs means that no query writes anything. */
async function checkOutputs(body: JsonObject, engine: LocalEngine): Promise<void> {
  const expected = byTopic(objectsOf(body, "outputs"));
  if (expected.size === 0 && body.has("outputs")) {
    for (const { kind, sink } of engine.catalog.queries.values()) if (kind !== "SOURCE") expected.set(sink.topic, []);
  }
  try {
    for (const [topic, entries] of expected) {
      await checkRecords(entries, engine.recordsOf(topic), sourceOfTopic(topic, engine), engine.ports.registry);
    }
  } catch (error) {
    const [logged] = engine.processingLog;
    throw logged && error instanceof Difference
      ? new Difference(`${error.message}\nThe processing log begins with: ${logged.message}`)
      : error;
  }
}
