// The records and the finite, push and persistent queries of a release's model test of SQL.
import { SeededRandom } from "@moldau/base";
import { createProducer, createTransactionalProducer } from "@moldau/client";
import { readCommitted } from "../../sql/deployment/read-committed";
import type * as Forms from "../../sql/model/forms";
import type * as Producers from "../../sql/model/producers";
import type * as Generator from "../../sql/model/queries";
import type { Observed } from "../../sql/model/verdict";
import type * as Records from "../../sql/model/workload";
import { loadTools } from "../load";
import { Unordered } from "./differences";
import type { Context, Rounds, Workload } from "./histories";
import type { Probe } from "./lockstep";
import type { Site } from "./site";
import { SqlUser } from "./sql-requests";

type Tools = typeof Forms & typeof Producers & typeof Generator & typeof Records;

/** The dialect is the release's default, and the upgrade step for programs that rely on it. */
const analyst = new SqlUser("analyst", { "moldau.sql.dialect": "ksql" });
/** The last digits of a sum of doubles depend on the order in which partitions are read. */
const DIGITS = 11;

export const queries: Workload = {
  grants: {
    [analyst.name]: [
      "--allow read --topic orders-topic --topic shipments-topic --topic items-topic --topic stocks-topic",
      "--allow read,write,create --topic Q* --topic COPIED_*",
    ],
  },
  begin: (context) => Promise.resolve(new Queries(context)),
};

function rowsOf({ results, error }: Observed, { isOrdered = false } = {}): unknown {
  if (error !== undefined) throw new Error(error);
  const round = (_: string, value: unknown) =>
    typeof value === "number" && !Number.isInteger(value) ? Number(value.toPrecision(DIGITS)) : value;
  const rows = Object.values(results)[0]!.map((row) => JSON.stringify(row, round));
  return isOrdered ? rows : new Unordered(rows);
}

class Queries implements Rounds {
  private readonly tools: Tools;
  private readonly records: Records.Workload;
  private readonly drawn: { query: Generator.Query; name: string; firstRound: number }[];
  private readonly writers = new Map<Site, Producers.SourceWriter[]>();
  private readonly producers: { close(): Promise<void> }[] = [];
  private readonly persistent = new Map<Generator.Query, Probe<Site>>();

  constructor(private readonly context: Context) {
    const files = ["forms", "producers", "queries", "workload"].map((name) => `sql/model/${name}`);
    this.tools = loadTools<Tools>(context.release, files);
    const random = new SeededRandom(context.seed);
    this.records = this.tools.drawWorkload(random, Date.now());
    const generator = new this.tools.Queries(random, this.records);
    this.drawn = Array.from({ length: context.isBrief ? 5 : 20 }, (_, index) => ({
      query: generator.draw(),
      name: `Q${index + 1}`,
      firstRound: random.pick([0, 0, 1]),
    }));
  }

  async run(round: number): Promise<void> {
    const { lockstep, rounds, patienceMs } = this.context;
    await lockstep.require("The SQL server starts", (site) => site.untilReady("sql", patienceMs));
    if (round === 0) await this.declare();
    for (const { query, name, firstRound } of this.drawn)
      if (firstRound === round && query.forms.includes("persistent")) await this.createPersistent(name, query);
    const isLast = round === rounds - 1;
    for (let phase = round; phase <= (isLast ? this.tools.PHASES : round); phase++) await this.write(phase);

    const due = this.drawn.map(({ query }) => query).filter((query) => isLast || !query.needsLaterRecords);
    const pushes: Forms.TransientQuery[] = [];
    try {
      const probes = due.flatMap((query) => this.persistent.get(query) ?? []);
      for (const query of due) {
        if (query.forms.includes("finite")) probes.push(...(await this.runFinite(query)));
        if (query.forms.includes("push") && isLast) probes.push(await this.openPush(query, pushes));
      }
      await lockstep.settle(probes);
    } finally {
      for (const push of pushes) push.close();
    }
  }

  async close(): Promise<void> {
    await Promise.all(this.producers.map((producer) => producer.close()));
  }

  private async declare(): Promise<void> {
    const { lockstep } = this.context;
    const { sources, hasStructKeys, compression } = this.records;
    await lockstep.prepare(async (site) => {
      const producer = createProducer({ ...site.clientOptions(), compression });
      const transactional = createTransactionalProducer({ ...site.clientOptions(), transactionalId: "aborting" });
      this.producers.push(producer, transactional);
      const clients = { admin: site.admin, producer, transactional, registryUrl: await site.url("registry", "admin") };
      this.writers.set(
        site,
        sources.map((source) => new this.tools.SourceWriter(source, clients)),
      );
    });
    const declare = (name: string, statement: (site: Site) => Promise<string>) =>
      lockstep.require(`${name} is declared`, async (site) => analyst.execute(site, await statement(site)));
    for (const [index, { name }] of sources.entries())
      await declare(name, (site) => this.writers.get(site)![index]!.create());
    for (const [copy, original] of Object.entries(this.tools.COPIES)) {
      const { isTable, phases } = sources.find(({ name }) => name === original)!;
      const columns = [hasStructKeys ? "k" : "id", ...Object.keys(phases[0]![0]!.values!)].join(", ");
      const statement = `CREATE ${isTable ? "TABLE" : "STREAM"} ${copy} AS SELECT ${columns} FROM ${original};`;
      await declare(copy, () => Promise.resolve(statement));
    }
  }

  /** Tables change before streams, and the next phase waits for the copy of the orders, as in the model test. */
  private async write(phase: number): Promise<void> {
    const { lockstep } = this.context;
    await lockstep.prepare(async (site) => {
      for (const isTable of [true, false])
        for (const writer of this.writers.get(site)!) if (writer.source.isTable === isTable) await writer.write(phase);
    });
    const { phases } = this.records.sources.find(({ name }) => name === "orders")!;
    const written = phases
      .slice(0, phase + 1)
      .flat()
      .filter(({ isAborted }) => !isAborted).length;
    const read = async (site: Site) => (await readCommitted(site.admin, "COPIED_ORDERS")).length;
    await lockstep.settle([{ name: "The number of copied orders", read, isComplete: (count) => count === written }]);
  }

  private async createPersistent(name: string, query: Generator.Query): Promise<void> {
    const persistent = new this.tools.PersistentQuery(name, query);
    const statement = persistent.statement();
    if (!(await this.context.lockstep.step(statement, (site) => analyst.execute(site, statement)))) return;
    const read = async (site: Site) => rowsOf(await persistent.observe(site.admin, [], undefined));
    this.persistent.set(query, { name: `The topic of ${statement}`, read });
  }

  /** Judges the first response, or returns a probe if the query reads the output of another one. */
  private async runFinite(query: Generator.Query): Promise<Probe<Site>[]> {
    const name = query.text("finite");
    const read = async (site: Site) => rowsOf(await this.tools.runFinite(await analyst.urlAt(site), name), query);
    if (name.includes("copied_")) return [{ name, read }];
    await this.context.lockstep.step(name, read);
    return [];
  }

  private async openPush(query: Generator.Query, opened: Forms.TransientQuery[]): Promise<Probe<Site>> {
    const name = `${query.text("push")} EMIT ${query.emit ?? "CHANGES"}`;
    const bySite = new Map<Site, Forms.TransientQuery>();
    await this.context.lockstep.prepare(async (site) => {
      bySite.set(site, new this.tools.TransientQuery(await analyst.urlAt(site), name, { upserts: query.isTable }));
    });
    opened.push(...bySite.values());
    return { name, read: (site) => Promise.resolve(bySite.get(site)!.observed()).then(rowsOf) };
  }
}
