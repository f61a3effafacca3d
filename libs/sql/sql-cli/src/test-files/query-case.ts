// Runs a case without a broker: its statements, then its inputs one by one, then its checks.
import { addTo } from "@moldau/base";
import { type JsonObject, printJson } from "@moldau/schema-language";
import { FunctionRegistry, parseStatement, type Source, splitScript, SqlError } from "@moldau/sql";
import { KEY_PLACEMENT } from "@moldau/sql-engine";
import { StreamsError } from "@moldau/streams";
import { CaseTopics } from "./case-topics";
import { Difference } from "./compare";
import { LocalEngine } from "./local-engine";
import { checkPostConditions } from "./post-conditions";
import { checkRecords, encodeRecord } from "./records";
import { listOf, objectOf, objectsOf, plainText, requiredTextOf, TestFileError, textOf } from "./test-file";

/** Rejects with the first difference, or with an error that the case does not expect. */
export async function runQueryCase(
  body: JsonObject,
  { functions = new FunctionRegistry() }: { functions?: FunctionRegistry | undefined } = {},
): Promise<void> {
  const properties = Object.fromEntries(
    [...objectOf(body, "properties")].map(([name, value]) => [name, plainText(value)]),
  );
  // ksqlDB assumes that keys are in place, and a case that forbids repartition topics relies on that.
  if (objectOf(objectOf(body, "post"), "topics").has("blacklist")) properties[KEY_PLACEMENT] ??= "murmur2";
  const engine = new LocalEngine({ functions, properties });
  const expectedText = textOf(body, "expectedError");
  const expectedError = body.get("expectedException") ?? expectedText;
  try {
    await run(body, engine);
  } catch (error) {
    if (expectedError === undefined || !(error instanceof SqlError || error instanceof StreamsError)) throw error;
    if (expectedText === undefined || error.message.includes(expectedText)) return;
    throw new Difference(`An error with "${expectedText}" was expected, but it is: ${error.message}`);
  } finally {
    engine.close();
  }
  if (expectedError !== undefined) throw new Difference(`An error was expected: ${printJson(expectedError)}`);
  await checkOutputs(body, engine);
  await checkPostConditions(objectOf(body, "post"), engine);
  // A distributed case runs a second time, with several partitions and with restarts, and must give the same results.
  if (body.get("distributed") !== true) return;
  const distributed = new LocalEngine({ functions, properties, isDistributed: true });
  await run(body, distributed).finally(() => distributed.close());
  checkSameResults(engine, distributed);
}

/** Partitions change only the order among different keys. */
function checkSameResults(single: LocalEngine, distributed: LocalEngine): void {
  const textOfBytes = (bytes: Uint8Array | null) => JSON.stringify(bytes && Buffer.from(bytes).toString("latin1"));
  for (const { sink } of single.catalog.queries.values()) {
    const [expected, actual] = [single, distributed].map((engine) =>
      engine
        .recordsOf(sink.topic)
        .map(
          ({ key, value, timestampMs }) => [textOfBytes(key), `value ${textOfBytes(value)} at ${timestampMs}`] as const,
        )
        .sort(([a], [b]) => (a < b ? -1 : Number(a > b)))
        .map(([key, rest]) => `key ${key}, ${rest}`),
    ) as [string[], string[]];
    const index = (expected.length > actual.length ? expected : actual).findIndex(
      (_, at) => expected[at] !== actual[at],
    );
    if (index < 0) continue;
    throw new Difference(
      `With several partitions and restarts, topic ${sink.topic} has ${actual[index] ?? "no record"} instead of ${expected[index] ?? "none"}.`,
    );
  }
}

async function run(body: JsonObject, engine: LocalEngine): Promise<void> {
  const { ports } = engine;
  const inputs = objectsOf(body, "inputs");
  const statements = listOf(body, "statements").flatMap((text) => splitScript(plainText(text)));
  if (statements.length === 0) throw new TestFileError('the test needs a list "statements"');
  const topics = await CaseTopics.of(objectsOf(body, "topics"), byTopic(inputs), ports);
  for (const { text, firstLine } of statements) {
    const statement = parseStatement(text, firstLine);
    await topics.createFor(statement);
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
    addTo(groups, topic, entry);
  }
  return groups;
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
