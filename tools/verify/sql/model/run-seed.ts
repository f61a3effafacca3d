// One seed: SQL servers in their own processes, the workload with its events, and the verdict on each form of each query.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { SeededRandom } from "@moldau/base";
import { type Admin, createAdmin, createProducer, createTransactionalProducer } from "@moldau/client";
import { bundleOf, type LocalCluster, until } from "../../../support/cluster";
import { readCommitted } from "../deployment/read-committed";
import { ServerProcess } from "../deployment/server-process";
import { BACKLOG_SAMPLE_MS, CopyBacklog } from "./copy-backlog";
import { PersistentQuery, runFinite, TransientQuery } from "./forms";
import { SourceWriter } from "./producers";
import { COPIES, Queries, type Query } from "./queries";
import { COLUMNS, Reference } from "./reference";
import type { Dialect, Form } from "./sql-text";
import { type Observed, type Verdict, verdictOf } from "./verdict";
import { drawWorkload, type Event, PHASES, type Workload } from "./workload";

export const QUERIES_PER_SEED = 50;

export interface SeedOptions {
  /** Runs only the query with this number. */
  readonly only?: number | undefined;
  readonly printsLog?: boolean | undefined;
  readonly omitsEvents?: boolean | undefined;
  /** The bundle of a SQL server with a planted fault. The run ends at its first failure. */
  readonly mutant?: string | undefined;
}

export interface Result {
  readonly number: number;
  readonly query: Query;
  readonly form: Form;
  readonly verdict: Verdict;
}

/** One form of one query. */
interface Check {
  readonly number: number;
  readonly query: Query;
  readonly form: Form;
  readonly dialect: Dialect;
  /** It starts before the writes of this phase, or after all of them. */
  readonly phase: number;
  push?: TransientQuery;
  persistent?: PersistentQuery;
  /** The first failure is final. */
  verdict?: Verdict;
}

/** A result that differs counts as wrong when no result has changed for this time. */
const QUIET_MS = Number(process.env["SQL_MODEL_QUIET_MS"] ?? 45_000);
/** A result that keeps changing has this deadline. */
const RESULT_MS = 4 * QUIET_MS;
const POLL_MS = 700;
const POLLS_PER_PASS = 8;
/** A SQL server lives for seconds, and V8's optimizing compiler would take 40 % of its CPU time. */
const NODE_FLAGS = ["--no-opt"];
const PROCESSING_LOG = "processing-log";

/** Odd seeds have the default settings. */
const dialectOf = (seed: number): Dialect => (seed % 2 === 1 ? "standard" : "ksql");

export function drawSeed(seed: number, { only, omitsEvents }: SeedOptions): { workload: Workload; checks: Check[] } {
  const random = new SeededRandom(seed);
  const workload = drawWorkload(random, Date.now());
  const queries = new Queries(random, workload);
  const checks = Array.from({ length: QUERIES_PER_SEED }, () => queries.draw()).flatMap((query, index) =>
    query.forms.map((form) => ({
      number: index + 1,
      query,
      form,
      dialect: dialectOf(seed),
      phase: random.pick([0, 0, 1, PHASES]),
    })),
  );
  return {
    workload: omitsEvents ? { ...workload, events: [] } : workload,
    checks: checks.filter(({ number }) => only === undefined || number === only),
  };
}

export async function runSeed(seed: number, cluster: LocalCluster, options: SeedOptions): Promise<Result[]> {
  const { workload, checks } = drawSeed(seed, options);
  const folder = mkdtempSync(join(tmpdir(), "moldau-sql-model-"));
  const { bootstrap } = cluster;
  const clients = {
    admin: createAdmin({ bootstrap }),
    producer: createProducer({ bootstrap, compression: workload.compression }),
    transactional: createTransactionalProducer({ bootstrap, transactionalId: "aborting" }),
    registryUrl: await cluster.serviceUrl("registry"),
  };
  // A hunt for mutants runs a seed several times on one cluster.
  const serviceId = `seed${seed}-${Date.now()}`;
  const servers: ServerProcess[] = [];
  const addServer = async (): Promise<void> => {
    const env = {
      KSQL_KSQL_SCHEMA_REGISTRY_URL: clients.registryUrl,
      KSQL_KSQL_SERVICE_ID: serviceId,
      KSQL_KSQL_LOGGING_PROCESSING_TOPIC_NAME: PROCESSING_LOG,
      KSQL_KSQL_STREAMS_AUTO_OFFSET_RESET: undefined,
      KSQL_MOLDAU_SQL_DIALECT: dialectOf(seed) === "ksql" ? "ksql" : undefined,
    };
    servers.push(
      await ServerProcess.start(bootstrap, join(folder, `${servers.length}`), env, [
        ...NODE_FLAGS,
        options.mutant ?? bundleOf("sql"),
      ]),
    );
  };
  const backlog = new CopyBacklog(clients.admin, serviceId);
  // A sample that fails explains no warning.
  const sampling = setInterval(() => void backlog.sample().catch(() => undefined), BACKLOG_SAMPLE_MS);
  try {
    await addServer();
    const writers = workload.sources.map((source) => new SourceWriter(source, clients));
    const run = new Run(checks, writers, servers[0]!, clients.admin, addServer, backlog);
    await run.declare();
    await run.start(0);
    for (let phase = 0; phase <= PHASES && !(options.mutant && checks.some(hasFailed)); phase++) {
      await run.runPhase(phase, workload.events[phase]);
      await run.start(phase + 1);
      const reference = await Reference.open(workload.sources, phase);
      await run.judge(phase, reference).finally(() => reference.close());
    }
    return checks.flatMap(({ number, query, form, verdict }) => (verdict ? { number, query, form, verdict } : []));
  } finally {
    clearInterval(sampling);
    if (options.printsLog) for (const { program } of servers) console.log(program.output);
    for (const { push } of checks) push?.close();
    await Promise.all([clients.admin.close(), clients.producer.close(), clients.transactional.close()]);
    await Promise.all(servers.map(({ program }) => program.stop("SIGKILL")));
    rmSync(folder, { recursive: true, force: true });
  }
}

const hasFailed = ({ verdict }: Check): boolean => verdict?.outcome === "failed";

class Run {
  private isPaused = false;

  constructor(
    private readonly checks: readonly Check[],
    private readonly writers: readonly SourceWriter[],
    private readonly server: ServerProcess,
    private readonly admin: Admin,
    private readonly addServer: () => Promise<void>,
    private readonly backlog: CopyBacklog,
  ) {}

  async declare(): Promise<void> {
    for (const writer of this.writers) await this.server.run(await writer.create());
    for (const [copy, original] of Object.entries(COPIES)) {
      const { isTable, keyEncoding } = this.writerOf(original).source;
      const columns = [keyEncoding.endsWith("Object") ? "k" : "id", ...Object.keys(COLUMNS)].join(", ");
      await this.server.run(`CREATE ${isTable ? "TABLE" : "STREAM"} ${copy} AS SELECT ${columns} FROM ${original};`);
    }
  }

  async start(phase: number): Promise<void> {
    const due = this.checks.filter((each) => each.phase === phase);
    for (const check of due) {
      if (check.form === "push") this.openPush(check);
      if (check.form === "persistent") check.persistent = new PersistentQuery(`Q${check.number}`, check.query);
    }
    // Queries that are created together share their rebalances.
    await Promise.all(due.flatMap(({ persistent }) => persistent?.create(this.server.url) ?? []));
  }

  async runPhase(phase: number, events: readonly Event[] = []): Promise<void> {
    const endings = [];
    for (const event of events) endings.unshift(await this.begin(event));
    for (const isTable of [true, false]) {
      for (const writer of this.writers) if (writer.source.isTable === isTable) await writer.write(phase);
    }
    for (const end of endings) await end?.();
    // The next event then meets queries that have state, and some that are still at work.
    const written = this.writerOf("orders")
      .source.phases.slice(0, phase + 1)
      .flat()
      .filter(({ isAborted }) => !isAborted);
    await until(
      "the copy of the orders is complete",
      async () => (await readCommitted(this.admin, "COPIED_ORDERS")).length >= written.length,
      { intervalMs: POLL_MS, timeoutMs: 2 * QUIET_MS },
    );
    // Another server may have written the copy. This one warns until it has started the copy's query too.
    await until(
      "the copy of the orders has no warning",
      async () => (await runFinite(this.server.url, "SELECT 1 FROM copied_orders LIMIT 1")).reports.length === 0,
      { intervalMs: POLL_MS, timeoutMs: 2 * QUIET_MS },
    );
  }

  /**
   * A finite query on complete sources is judged by its first response, after each phase. The other forms must become right
   * without further records, unless they wait for a window to close.
   */
  async judge(phase: number, reference: Reference): Promise<void> {
    const open = this.checks.filter((check) => !hasFailed(check));
    const finite = open.filter(({ form }) => form === "finite");
    const ofTableCopy = finite.filter(({ query }) => query.text("finite").includes("copied_items"));
    if (phase < PHASES)
      await this.record(
        finite.filter((check) => !ofTableCopy.includes(check)),
        reference,
      );
    if (phase < PHASES - 1) return;
    const isClosed = phase === PHASES;
    const due = open.filter(({ form, query }) => form !== "finite" && (isClosed || !query.needsLaterRecords));
    // A result can be right by chance while its query is at work, so there are two passes.
    if (await this.waitFor(due, reference)) await this.waitFor(due, reference);
    // All results are read once more, since a duplicate may come late.
    await this.record(isClosed ? [...due, ...ofTableCopy] : due, reference, { pulls: isClosed });
  }

  /** Whether each result becomes right before its deadline. */
  private async waitFor(checks: readonly Check[], reference: Reference): Promise<boolean> {
    const beganMs = performance.now();
    const wrong = new Map(checks.map((check) => [check, ""]));
    for (let changedMs = beganMs, polls = 1; wrong.size > 0; polls++) {
      const log = await this.processingLog();
      for (const [check, before] of wrong) {
        const verdict = await this.verdictOf(check, reference, { log, pulls: false });
        const why = verdict.outcome === "failed" ? verdict.why : undefined;
        if (why !== before) changedMs = performance.now();
        if (why === undefined) wrong.delete(check);
        else wrong.set(check, why);
        // While one result is incomplete, reading the others would only take CPU time from the servers.
        if (why !== undefined && polls % POLLS_PER_PASS > 0) break;
      }
      if (performance.now() > Math.min(changedMs + QUIET_MS, beganMs + RESULT_MS)) return false;
      await delay(POLL_MS);
    }
    return true;
  }

  private async record(checks: readonly Check[], reference: Reference, { pulls = false } = {}): Promise<void> {
    const log = await this.processingLog();
    for (const check of checks) check.verdict = await this.verdictOf(check, reference, { log, pulls });
  }

  private async verdictOf(
    { query, form, dialect, push, persistent }: Check,
    reference: Reference,
    { log, pulls }: { log: string[]; pulls: boolean },
  ): Promise<Verdict> {
    const { url } = this.server;
    const observed: Observed =
      push?.observed() ??
      (await (persistent?.observe(this.admin, log, pulls ? url : undefined) ?? runFinite(url, query.text("finite"))));
    return verdictOf(query, { form, dialect }, observed, reference);
  }

  private async processingLog(): Promise<string[]> {
    return (await readCommitted(this.admin, PROCESSING_LOG)).map(({ value }) => String(value));
  }

  /** Returns what ends the event, if it lasts while the phase is written. */
  private async begin(event: Event): Promise<(() => Promise<void>) | void> {
    switch (event) {
      case "restart":
      case "kill":
      case "loseState":
        await this.server.program.stop(event === "restart" ? "SIGTERM" : "SIGKILL");
        if (event === "loseState") this.server.deleteState();
        return async () => {
          await this.server.restart();
          for (const check of this.checks) if (check.push) this.openPush(check);
        };
      case "pause":
        await this.server.run("PAUSE ALL;");
        this.isPaused = true;
        return async () => {
          await this.server.run("RESUME ALL;");
          this.isPaused = false;
        };
      case "replace":
        for (const { persistent } of this.checks) await persistent?.create(this.server.url, { replaces: true });
        return;
      case "secondServer":
        return this.addServer();
      case "morePartitions":
        // The rows of a table's key would be in two partitions, which have no common order.
        for (const writer of this.writers) if (!writer.source.isTable) await writer.addPartitions();
        return;
      case "newSchema":
        for (const writer of this.writers) await writer.changeSchema();
        return;
      case "administer":
        return this.cleanUpGroups();
    }
  }

  /** What an operator's script does to groups that seem unused. The cluster rejects it for the others. */
  private async cleanUpGroups(): Promise<void> {
    for (const { groupId } of await this.admin.listGroups())
      await this.admin.deleteGroup(groupId).catch(() => undefined);
  }

  private openPush(check: Check): void {
    const { text, emit = "CHANGES", isTable } = check.query;
    const isExplained = (warning: string) => this.backlog.explains(warning);
    const options = { upserts: isTable, startsInPause: this.isPaused, isExplained };
    check.push = new TransientQuery(this.server.url, `${text("push")} EMIT ${emit}`, options);
  }

  private writerOf(name: string): SourceWriter {
    return this.writers.find(({ source }) => source.name === name)!;
  }
}
