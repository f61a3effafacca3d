// One seed: an application writes to the source, a reader judges the target, and events happen in a random order.
import assert from "node:assert/strict";
import { setTimeout as delay } from "node:timers/promises";
import type { Client } from "pg";
import { until } from "../../../support/cluster";
import { MIGRATION, REGROUPED, resultsQuery, TABLES, transactionOf, VIEWS, type Views, WIDENED } from "./bank";
import { History, type Results } from "./history";
import { type Site, urlOf, WAIT } from "./site";

export const EVENTS = [
  "connection",
  "compaction",
  "migration",
  "worker",
  "server",
  "broker",
  "database",
  "recreation",
  "resync",
] as const;
export type Event = (typeof EVENTS)[number];

const WRITE_GAP_MS = 60;
const READ_GAP_MS = 25;
const STEADY_COMMITS = 5;
/** A crash or a shutdown of the target, which is all that may fail a read. */
const OUTAGE = /^(?:57P0\d|ECONN\w+|EPIPE)$|Connection terminated|not queryable/;
const TOPIC_KEYS = { "segment.ms": "300", "min.cleanable.dirty.ratio": "0.01", "delete.retention.ms": "1000" };

export class Life {
  private readonly history = new History();
  /** The definitions that the views have had, or are about to get. */
  private versions: Views[] = [VIEWS];
  private commit = 0;
  private reads = 0;
  private hasMemo = false;
  private isWriting = true;
  private isReading = true;
  private failure: Error | undefined;
  /** The application's statements and the migrations take turns. */
  private turn: Promise<unknown> = Promise.resolve();
  private application!: Client;

  constructor(
    private readonly site: Site,
    private readonly below: (limit: number) => number,
  ) {}

  /** Resolves with a summary. */
  async run(events: readonly Event[]): Promise<string> {
    const { site, history } = this;
    await this.setUp();
    const fail = (error: Error) => void (this.failure ??= error);
    const [writing, reading] = [this.writeContinually().catch(fail), this.readContinually().catch(fail)];
    try {
      await this.untilSteady("at the start");
      for (const event of events) {
        console.log(`  ${event} at commit ${this.commit}; the tables have ${history.lastSeen}`);
        await this[event]();
        // Half of the events meet the consequences of the previous one.
        if (this.below(2) === 0) await this.untilSteady(`after the event ${event}`);
      }
      await this.untilSteady("after the last event");
      this.isWriting = false;
      await writing;
      await this.untilCurrent("at the end");
      await this.checkEnd();
    } finally {
      this.isWriting = this.isReading = false;
      await Promise.all([writing, reading]);
      await this.application.end();
    }
    if (this.failure) throw this.failure;
    assert.deepEqual(await site.target.query("SELECT DISTINCT state FROM reports.moldau_view_status"), [
      { state: "current" },
    ]);
    return `${events.join(", ")}: ${this.reads} reads saw ${history.seen.size} of ${this.commit + 1} commits`;
  }

  async connection(): Promise<void> {
    for (let count = 0; count < 4; count++) {
      await delay(this.below(400));
      await this.site.target.query(
        `SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE application_name = 'moldau-connect' AND backend_type = 'client backend'
           AND query ~ 'reports|^COMMIT|^BEGIN; SET LOCAL idle|moldau_fences'`,
      );
    }
  }

  /** The copy stands still until compaction has removed records that it lacks. */
  async compaction(): Promise<void> {
    const { admin, worker, target } = this.site;
    await this.untilCurrent("before a compaction");
    await fetch(`${worker.url}/connectors/reports/pause`, { method: "PUT" });
    const pausedAt = this.commit;
    const isOvertaken = async () => {
      const [{ offset }] = (await target.query(
        "SELECT next_offset::int AS offset FROM reports.moldau_view_offsets WHERE table_name = 'statements'",
      )) as [{ offset: number }];
      const at = { topic: "STATEMENTS", partition: 0, offset };
      return this.commit > pausedAt + 50 && (await admin.readRecords(at, { bytesMax: 1 << 20 })).hasGaps;
    };
    await until("compaction has overtaken the copy", isOvertaken, WAIT);
    await fetch(`${worker.url}/connectors/reports/resume`, { method: "PUT" });
  }

  async migration(): Promise<void> {
    const { site } = this;
    await this.inTurn(() => this.application.query(MIGRATION));
    this.hasMemo = true;
    await this.announce({ statements: WIDENED });
    await site.sql(
      "CREATE OR REPLACE TABLE payments WITH (KAFKA_TOPIC='bank.public.payments', CHANGE_FORMAT='debezium');",
    );
    await site.sql(`CREATE OR REPLACE VIEW statements AS ${WIDENED};`);
  }

  async recreation(): Promise<void> {
    await this.announce({ regions: REGROUPED });
    await this.site.sql("DROP VIEW IF EXISTS regions;");
    await this.site.sql(`CREATE VIEW IF NOT EXISTS regions AS ${REGROUPED};`);
  }

  worker(): Promise<void> {
    return this.site.killWorker();
  }

  async server(): Promise<void> {
    for (const server of this.site.servers) {
      await server.program.stop("SIGKILL");
      if (this.below(2) === 0) server.deleteState();
      await server.restart();
    }
  }

  broker(): Promise<void> {
    return this.site.killBroker();
  }

  /** The application would lose its connection too if the databases are one. */
  async database(): Promise<void> {
    const { target, shape } = this.site;
    if (shape.sharesDatabase) return this.connection();
    await target.kill();
    await delay(this.below(2000));
    await target.restart();
  }

  async resync(): Promise<void> {
    await this.untilCurrent("before a resync");
    await this.site.moldau(0, "view-copy", "resync", "reports");
  }

  private async setUp(): Promise<void> {
    const { site } = this;
    await site.source.query(`${TABLES}; CREATE PUBLICATION moldau_bank FOR ALL TABLES`);
    this.application = await site.source.connect();
    await this.transact("SELECT");
    await site.moldau(0, "capture", "create", "bank", urlOf(site.source));
    for (const name of ["ticks", "accounts", "payments"])
      await site.sql(`CREATE TABLE ${name} WITH (KAFKA_TOPIC='bank.public.${name}', CHANGE_FORMAT='debezium');`);
    for (const [name, query] of Object.entries(VIEWS)) await site.sql(`CREATE VIEW ${name} AS ${query};`);
    for (const name of Object.keys(VIEWS))
      await site.admin.alterConfigs({ type: "topic", name: name.toUpperCase() }, TOPIC_KEYS);
    await site.moldau(0, "view-copy", "create", "reports", urlOf(site.target), "--schema", "reports");
    await site.target.query(`CREATE ROLE analyst; GRANT SELECT ON reports.statements, reports.regions TO analyst;
      CREATE INDEX by_time ON reports.statements (at); CREATE INDEX by_tier ON reports.regions (tier);
      CREATE VIEW reports.tiers AS SELECT tier FROM reports.regions`);
  }

  private async checkEnd(): Promise<void> {
    const { target, admin } = this.site;
    const [kept] =
      await target.query(`SELECT to_regclass('reports.by_time')::text AS time, to_regclass('reports.by_tier')::text AS tier,
      has_table_privilege('analyst', 'reports.statements', 'SELECT') AND has_table_privilege('analyst', 'reports.regions', 'SELECT') AS granted,
      (SELECT count(*) > 0 FROM reports.tiers) AS "hasView"`);
    assert.deepEqual(kept, { time: "reports.by_time", tier: "reports.by_tier", granted: true, hasView: true });
    const captured = (await admin.listTopics()).map(({ name }) => name).filter((name) => name.startsWith("bank."));
    assert.deepEqual(captured.sort(), ["bank.public.accounts", "bank.public.payments", "bank.public.ticks"]);
    const [expected] = await this.site.source.query<Results>(resultsQuery(this.versions.at(-1)!));
    const end = new History();
    end.add(this.commit, [expected!]);
    end.judge(this.commit, (await target.query<Results>(this.readQuery()))[0]!);
  }

  /** A new definition can appear at any commit that the views have not passed, so they first pass those that lack its results. */
  private async announce(changed: Views): Promise<void> {
    await this.inTurn(async () => {
      this.versions = [...this.versions, ...this.versions.map((views) => ({ ...views, ...changed }))];
      await this.writeOne();
    });
    await this.untilCurrent("before a view is changed");
  }

  /** Mixed commits can only be seen while the tables change. */
  private async untilSteady(when: string): Promise<void> {
    for (let count = 0; count < STEADY_COMMITS; count++) await this.untilCurrent(when);
  }

  private async untilCurrent(when: string): Promise<void> {
    const { commit, history, site } = this;
    const isCurrent = () => {
      if (this.failure) throw this.failure;
      return history.lastSeen >= commit;
    };
    await until(`the tables have commit ${commit} ${when}`, isCurrent, { ...WAIT, intervalMs: READ_GAP_MS }).catch(
      async (error: unknown) => {
        console.log(
          await site.target.query("SELECT * FROM reports.moldau_view_status"),
          site.worker.program.output.slice(-3000),
        );
        throw error;
      },
    );
  }

  private inTurn<T>(work: () => Promise<T>): Promise<T> {
    const done = this.turn.then(work);
    this.turn = done.catch(() => undefined);
    return done;
  }

  private async writeContinually(): Promise<void> {
    while (this.isWriting) {
      await this.inTurn(() => this.writeOne());
      await delay(WRITE_GAP_MS);
    }
  }

  private writeOne(): Promise<void> {
    return this.transact(transactionOf(++this.commit, this.below, this.hasMemo));
  }

  private async transact(statements: string): Promise<void> {
    const { application } = this;
    await application.query(`BEGIN; ${statements}`);
    const results: Results[] = [];
    for (const views of this.versions) results.push((await application.query<Results>(resultsQuery(views))).rows[0]!);
    this.history.add(this.commit, results);
    await application.query("COMMIT");
  }

  private readQuery(): string {
    return resultsQuery(Object.fromEntries(Object.keys(VIEWS).map((name) => [name, `SELECT * FROM reports.${name}`])));
  }

  private async readContinually(): Promise<void> {
    let client: Client | undefined;
    for (; this.isReading; await delay(READ_GAP_MS)) {
      let read: Results;
      try {
        client ??= await this.site.target.connect();
        read = (await client.query<Results>(this.readQuery())).rows[0]!;
      } catch (error) {
        const { code = "", message } = error as NodeJS.ErrnoException;
        if (!OUTAGE.test(code) && !OUTAGE.test(message)) throw error;
        client = undefined;
        continue;
      }
      this.history.judge((JSON.parse(read.tick![0] ?? "{}") as { n: number }).n, read);
      this.reads++;
    }
    await client?.end();
  }
}
