// POST /ksql, the routes that are shorthands for statements, and those that examine statements without running them.
import { setImmediate as nextIteration } from "node:timers/promises";
import { CONSOLE_SCRIPT_LENGTH_MAX } from "@moldau/console-api";
import {
  auditChange,
  BodyBudget,
  type Caller,
  CLUSTER,
  type Exchange,
  HttpError,
  LeaderForwarder,
  NotLeader,
  parseJson,
  type Route,
  validateInput,
} from "@moldau/services-kit";
import { quoteName } from "@moldau/sql";
import type { TransientQueries } from "@moldau/sql-queries";
import { nullish, stringMap, Type } from "@moldau/validation";
import { undeclaredTables } from "../definitions/capture-definitions";
import { checkRequest, checkStatements } from "../definitions/check-statements";
import { listDefinitions, parseDefinitions } from "../definitions/definitions";
import { previewDefinitions } from "../definitions/preview-definitions";
import type { SqlNode } from "../sql-node";
import { ASSERT_TIMEOUT_MS_MAX } from "../statements/assertions";
import { parseScript } from "../statements/parse-script";
import { readScript, type ScriptStep } from "../statements/read-script";
import { needsLeader, runStatement } from "../statements/run-statement";
import { runTransaction } from "../statements/run-transaction";
import type { StatementContext } from "../statements/statement-context";
import { statementErrorOf } from "./errors";

const BODY_LIMITS = { bodyBytesMax: 4 * 1024 * 1024, heldBytesMax: 32 * 1024 * 1024 };

const anyValues = nullish(stringMap(Type.Unknown()));
const ksqlRequest = Type.Object({
  ksql: Type.String(),
  streamsProperties: anyValues,
  sessionVariables: anyValues,
  commandSequenceNumber: nullish(Type.Integer()),
  /** Set by a server that passes a transaction of the PostgreSQL port to the leader. */
  isTransaction: nullish(Type.Boolean()),
});
const parseRequest = Type.Object({ scripts: Type.Array(Type.String(), { maxItems: 10_000 }) });
const scriptRequest = Type.Object({ script: Type.String({ maxLength: CONSOLE_SCRIPT_LENGTH_MAX }) });
const captureRequest = Type.Object({ capture: Type.String({ maxLength: 249 }) });
const terminateRequest = Type.Object({ deleteTopicList: nullish(Type.Array(Type.String())) });

export class StatementRoutes {
  readonly routes: Route[] = [
    { method: "POST", path: "/ksql", handle: (exchange) => this.withBody(exchange, this.runScript) },
    { method: "POST", path: "/ksql/terminate", handle: (exchange) => this.withBody(exchange, this.dropEverything) },
    { method: "POST", path: "/statements/parse", handle: (exchange) => this.withBody(exchange, this.parseStatements) },
    {
      method: "GET",
      path: "/definitions",
      handle: async ({ request }) => listDefinitions(this.node, await this.node.authenticator.authenticate(request)),
    },
    { method: "POST", path: "/definitions/parse", handle: (exchange) => this.withBody(exchange, this.parse) },
    { method: "POST", path: "/definitions/check", handle: (exchange) => this.withBody(exchange, this.check) },
    { method: "POST", path: "/definitions/preview", handle: (exchange) => this.withBody(exchange, this.preview) },
    { method: "POST", path: "/definitions/capture", handle: (exchange) => this.withBody(exchange, this.capture) },
  ];
  readonly leader: LeaderForwarder;
  /** Resolves when this server has applied the commands of the requests that it has forwarded. */
  caughtUp: Promise<void> = Promise.resolve();
  private readonly bodies = new BodyBudget(BODY_LIMITS);

  constructor(
    private readonly node: SqlNode,
    private readonly transient: () => TransientQueries,
  ) {
    const { store, forwarder } = node;
    this.leader = new LeaderForwarder({
      election: store.election,
      forwarder,
      timeoutMs: 2 * ASSERT_TIMEOUT_MS_MAX,
      whyUntrusted: (url) => (store.isServer(url) ? undefined : `it has not written its URL to ${store.topic}`),
    });
  }

  private async runScript(exchange: Exchange, caller: Caller, body: Buffer): Promise<unknown> {
    const { store } = this.node;
    const request = validateInput(ksqlRequest, parseJson(body));
    const steps = await readScript(request.ksql, {
      properties: request.streamsProperties ?? {},
      variables: request.sessionVariables ?? {},
    });
    await store.reach(request.commandSequenceNumber ?? -1);
    const pushQueryIds = this.transient()
      .list(caller)
      .map(({ id }) => id);
    if (steps.some(({ statement }) => needsLeader(statement, pushQueryIds))) {
      return this.onLeader(exchange, body, () => this.runSteps(steps, exchange, caller, request));
    }
    await store.refresh();
    await store.untilSettled();
    return this.runSteps(steps, exchange, caller);
  }

  private parseStatements(_exchange: Exchange, _caller: Caller, body: Buffer): Promise<unknown> {
    return parseScript(validateInput(scriptRequest, parseJson(body)).script);
  }

  private parse(_exchange: Exchange, _caller: Caller, body: Buffer): Promise<unknown> {
    return parseDefinitions(validateInput(parseRequest, parseJson(body)).scripts, this.node);
  }

  private check(_exchange: Exchange, caller: Caller, body: Buffer): Promise<unknown> {
    return checkStatements(validateInput(checkRequest, parseJson(body)), this.node, caller);
  }

  private preview(_exchange: Exchange, caller: Caller, body: Buffer): Promise<unknown> {
    return previewDefinitions(validateInput(checkRequest, parseJson(body)), this.node, caller);
  }

  private capture(_exchange: Exchange, caller: Caller, body: Buffer): Promise<unknown> {
    const { node } = this;
    return undeclaredTables(validateInput(captureRequest, parseJson(body)).capture, { node, caller }, async (ksql) => {
      const { error } = await checkStatements({ statements: [{ ksql }], topics: [], schemas: [] }, node, caller);
      return error?.message;
    });
  }

  /** Terminates all queries and drops all sources. An entry of `deleteTopicList` is a topic, or a prefix and `.*`. */
  private async dropEverything(exchange: Exchange, caller: Caller, body: Buffer): Promise<unknown> {
    const { store, authorizer } = this.node;
    const patterns = validateInput(terminateRequest, parseJson(body) ?? {}).deleteTopicList ?? [];
    const invalid = patterns.find((pattern) => !/^[\w.-]*(?:\.\*)?$/.test(pattern));
    if (invalid !== undefined) throw new HttpError(400, `${invalid} is neither a topic nor a prefix followed by .*`);
    await authorizer.require(caller, "alter", [CLUSTER]);
    return this.onLeader(exchange, body, async () => {
      const { catalog, queries } = store.state;
      const sinks = new Set([...queries.values()].flatMap(({ kind, sink }) => (kind === "CREATE" ? sink.topic : [])));
      const isListed = (topic: string): boolean =>
        patterns.some((each) => (each.endsWith(".*") ? topic.startsWith(each.slice(0, -2)) : topic === each));
      const drops = [...catalog.sources.values()].reverse().map(({ kind, name, topic }) => {
        return `DROP ${kind} ${quoteName(name)}${sinks.has(topic) && isListed(topic) ? " DELETE TOPIC" : ""};`;
      });
      const steps = await readScript(["TERMINATE ALL;", ...drops].join("\n"), { properties: {}, variables: {} });
      await this.runSteps(steps, exchange, caller);
      return { "@type": "commandStatus", status: "SUCCESS", message: "All queries and sources were dropped." };
    });
  }

  /**
   * Runs the request here if this server is the leader, and otherwise forwards it, which resolves with undefined. The whole
   * request runs on one server, so that none of its statements runs twice. The empty change checks the leadership before
   * anything runs.
   */
  private async onLeader(exchange: Exchange, body: Buffer, run: () => Promise<unknown>): Promise<unknown> {
    const { store } = this.node;
    const result = await this.leader.serve(exchange, body, () => store.change(() => Promise.resolve()).then(run));
    if (result === undefined) this.caughtUp = store.refresh().catch(() => undefined);
    return result;
  }

  private async runSteps(
    steps: readonly ScriptStep[],
    { request, response }: Exchange,
    caller: Caller,
    { isTransaction }: { isTransaction?: boolean | null } = {},
  ): Promise<object[]> {
    const closed = new AbortController();
    response.once("close", () => closed.abort());
    const shared = { node: this.node, caller, authorization: request.headers.authorization, signal: closed.signal };
    const entities: object[] = [];
    const warnings = new Set<string>();
    const warn = (message: string): void => void warnings.add(message);
    const audit: StatementContext["audit"] = (names) =>
      auditChange(this.node.settings.log, { request, principal: caller.principal, api: "POST /ksql", names });
    if (isTransaction) {
      await runTransaction(steps, { ...shared, warn, audit });
      return [{ warnings: [...warnings].map((message) => ({ message })) }];
    }
    for (const step of steps) {
      step.warnings.forEach(warn);
      try {
        await caller.confirm();
        const entity = await runStatement(step.statement, { ...step, ...shared, warn, audit }, this.transient());
        if (entity === undefined) continue;
        const reported = [...warnings].map((message) => ({ message }));
        warnings.clear();
        entities.push({ ...entity, statementText: step.text, warnings: reported });
      } catch (error) {
        // Nothing has run yet, so the whole request can still go to the new leader.
        if (error instanceof NotLeader && step === steps[0]) throw error;
        throw statementErrorOf(error, step.text, entities);
      } finally {
        await nextIteration();
      }
    }
    return entities;
  }

  private async withBody(exchange: Exchange, use: StatementRoutes["runScript"]): Promise<unknown> {
    const caller = await this.node.authenticator.authenticate(exchange.request);
    return this.bodies.withBody(exchange.request, (body) => use.call(this, exchange, caller, body));
  }
}
