// Runs a case against a server: topics, statements and inputs, then its queries, then its outputs.
import { setTimeout as delay } from "node:timers/promises";
import { isArray, isObject, type Json, type JsonObject, parseJson, printJson } from "@moldau/schema-language";
import { parseStatement, type Query, SqlError, type Statement } from "@moldau/sql";
import { type Entity, ServerError, throwIfError } from "../../sql-client";
import { Difference } from "../compare";
import { listOf, objectOf, objectsOf, plainText } from "../test-file";
import { CaseRecords, type RecordTarget } from "./case-records";
import { CaseResources } from "./case-resources";
import { withTextRows } from "./protobuf-text";
import { checkResult, hasFields, mismatch } from "./responses";

/** How long a result may take to appear. Only a case that fails waits this long. */
const RESULT_MS = 10_000;
/** After a query has committed, its transaction markers can still be on their way. */
const SETTLE_MS = 2000;
const REQUEST_MS = 30_000;
const POLL_MS = 50;
const PROTOBUF = "application/vnd.ksql.v1+protobuf";
/** The cases expect all input, and every update of a table. */
const PROPERTIES = { "auto.offset.reset": "earliest", "cache.max.bytes.buffering": "0" };

interface Step {
  readonly text: string;
  /** Undefined if it has a syntax error, which the server must report. */
  readonly statement: Statement | undefined;
}

/** Whether the case needs a server. */
export function isRestCase(body: JsonObject): boolean {
  const hasInsert = listOf(body, "statements").some((text) => {
    const { kind } = stepOf(plainText(text)).statement ?? {};
    return kind === "insertValues" && listOf(body, "inputs").length === 0;
  });
  const hasLocalOnlyChecks = body.has("expectedException") || body.has("post");
  if (body.has("responses") || body.has("expectedError")) return true;
  return hasInsert && !hasLocalOnlyChecks;
}

/** Rejects with the difference. */
export async function runRestCase(body: JsonObject, target: RecordTarget, signal: AbortSignal): Promise<void> {
  const resources = await CaseResources.open(target);
  const expectedError = body.get("expectedError");
  try {
    await new CaseRun(body, target, resources, signal).run();
  } catch (error) {
    if (!isObject(expectedError) || !(error instanceof ServerError) || error.status >= 500) throw error;
    const status = expectedError.get("status");
    if (status === undefined || printJson(status) === `${error.status}`) return;
    throw new Difference(`expected status ${printJson(status)}, but got ${error.status}: ${error.message}`);
  } finally {
    await resources.close();
  }
  if (expectedError !== undefined) throw new Difference("expected an error, but all statements succeeded");
}

class CaseRun {
  private readonly records: CaseRecords;
  private readonly streamsProperties: Readonly<Record<string, string>>;
  private readonly queryIds: string[] = [];

  constructor(
    private readonly body: JsonObject,
    private readonly target: RecordTarget,
    private readonly resources: CaseResources,
    private readonly signal: AbortSignal,
  ) {
    const own = [...objectOf(body, "properties")].map(([name, value]) => [name, plainText(value)] as const);
    this.streamsProperties = { ...PROPERTIES, ...Object.fromEntries(own) };
    this.records = new CaseRecords(target, objectsOf(body, "inputs"), this.streamsProperties);
  }

  async run(): Promise<void> {
    const { body, resources, records } = this;
    for (const topic of objectsOf(body, "topics")) await resources.createTopic(topic);
    const steps = listOf(body, "statements").map((text) => stepOf(this.withSchemaIds(plainText(text))));
    const queries = steps.filter((step): step is Step & { statement: Query } => step.statement?.kind === "query");
    const conditions = body.get("inputConditions");
    const waitsForQuery = isObject(conditions) && conditions.get("waitForActivePushQuery") === true;
    const entities: Entity[] = [];
    for (const step of steps.filter(({ statement }) => statement?.kind !== "query")) {
      // Input that exists before a query starts is processed in the order of its timestamps.
      if (step.statement?.kind !== "createSource" && !waitsForQuery) await records.produceKnown();
      entities.push(...(await this.execute(step)));
    }
    if (!waitsForQuery) await records.produceAll();
    const expected = objectsOf(body, "responses");
    const expectedOf = (kind: string) =>
      expected.flatMap((response) => (response.has(kind) ? [response.get(kind)!] : []));
    expectedOf("admin").forEach((each, index) => {
      const actual = parseJson(JSON.stringify(entities[index] ?? null));
      if (!hasFields(each, actual)) throw mismatch(each, actual);
    });
    if (Math.max(expectedOf("query").length, expectedOf("queryProto").length) > queries.length) {
      throw new Difference("the case expects more results than it has queries");
    }
    // A pull query on the result of a persistent query is repeated for a while. Any other result counts at the first attempt.
    const isFinal = this.queryIds.length === 0 || queries.some(({ statement }) => statement.emit !== undefined);
    if (this.queryIds.length > 0 && !waitsForQuery && !body.has("expectedError")) await this.untilProcessed();
    await this.eventually(isFinal ? 0 : SETTLE_MS, async () => {
      for (const [index, { text, statement }] of queries.entries()) {
        const isOrdered = statement.emit !== undefined || statement.orderBy.length > 0;
        const [rows, messages] = [expectedOf("query")[index], expectedOf("queryProto")[index]];
        const items = await this.query(text, waitsForQuery ? () => records.produceAll() : undefined);
        if (isArray(rows)) checkResult(rows, items, isOrdered);
        if (isArray(messages))
          checkResult(messages, withTextRows(await this.query(text, undefined, PROTOBUF)), isOrdered);
      }
    });
    await this.eventually(this.queryIds.length === 0 ? 0 : RESULT_MS, () => records.check(objectsOf(body, "outputs")));
  }

  private async execute({ text, statement }: Step): Promise<Entity[]> {
    if (statement) await this.resources.prepareFor(statement);
    const entities = await this.request(text);
    const { queryId } = (entities[0]?.commandStatus ?? {}) as { queryId?: string | null };
    if (queryId) this.queryIds.push(queryId);
    if (statement) this.resources.onCreated(statement, queryId ?? undefined);
    if (statement) await this.records.learn(statement);
    return entities;
  }

  private request(ksql: string): Promise<Entity[]> {
    const signal = AbortSignal.any([this.signal, AbortSignal.timeout(REQUEST_MS)]);
    return this.target.sql.execute({ ksql, streamsProperties: this.streamsProperties }, signal);
  }

  /** The items of a result. A push query that does not reach its LIMIT yields what has arrived in time. */
  private async query(ksql: string, onStarted?: () => Promise<void>, accept?: string): Promise<Json[]> {
    const timeout = AbortSignal.timeout(RESULT_MS);
    const request = { ksql, streamsProperties: this.streamsProperties };
    const { batches } = await this.target.sql.query(request, AbortSignal.any([this.signal, timeout]), accept);
    await onStarted?.();
    const lines: string[] = [];
    try {
      for await (const batch of batches) lines.push(...batch);
    } catch (error) {
      if (!timeout.aborted) throw error;
    }
    const items = parseJson(accept ? lines.join("") : `[${lines.join()}]`, { exactDecimals: true }) as Json[];
    items.forEach(throwIfError);
    return items.filter((item) => !(item instanceof Map && item.has("warning")));
  }

  /** Waits until the queries have committed the inputs, so that an empty result does not pass by being early. */
  private async untilProcessed(): Promise<void> {
    for (const { queryDescription } of await this.request(this.queryIds.map((id) => `EXPLAIN ${id};`).join(""))) {
      const { consumerGroupId, sources } = queryDescription as { consumerGroupId: string; sources: string[] };
      const ends = await this.records.endsOf(sources);
      await this.eventually(RESULT_MS, async () => {
        const committed = await this.target.admin.committedOffsets(consumerGroupId);
        const isCommitted = (end: (typeof ends)[number]) =>
          committed.some(
            ({ topic, partition, offset }) =>
              topic === end.topic && partition === end.partition && offset >= end.offset,
          );
        if (!ends.every(isCommitted)) throw new Difference(`${consumerGroupId} has not processed its input`);
      });
    }
  }

  private async eventually(timeoutMs: number, check: () => Promise<void>): Promise<void> {
    for (const deadlineMs = performance.now() + timeoutMs; ; await delay(POLL_MS, undefined, { signal: this.signal })) {
      try {
        return await check();
      } catch (error) {
        if (!(error instanceof Difference) || performance.now() >= deadlineMs) throw error;
      }
    }
  }

  /** The registry chooses the ids of schemas. */
  private withSchemaIds(text: string): string {
    return text.replace(/(?<=_SCHEMA_ID\s*=\s*'?)\d+/gi, (id) => `${this.resources.schemaIds.get(id) ?? id}`);
  }
}

function stepOf(text: string): Step {
  try {
    return { text, statement: parseStatement(text) };
  } catch (error) {
    if (error instanceof SqlError) return { text, statement: undefined };
    throw error;
  }
}
