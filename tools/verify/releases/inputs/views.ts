// Captured tables of PostgreSQL, and the views of a release's model test over them.
import { SeededRandom } from "@moldau/base";
import { formerDefaultsOf } from "@moldau/extensions";
import type * as Generator from "../../sql/model/views/workload";
import { loadTools } from "../load";
import { readEvents } from "./copies";
import { deal, shuffled } from "./deck";
import { type Changes, OWNER } from "./databases";
import type { Context, Rounds, Workload } from "./histories";
import type { Probe } from "./lockstep";
import { jaasConfigOf, type Site } from "./site";
import { type Selected, SqlUser } from "./sql-requests";
import { TYPED_TABLE, TypedTable } from "./typed-expressions";

const viewer = new SqlUser("viewer");
const NAME = "captured";
/** The generator's keys are smaller. */
const FIRST_MARK = 1000;

export const views: Workload = {
  grants: {
    [viewer.name]: [
      `--allow describe,alter --topic moldau-connect.${NAME}`,
      `--allow read,write,create --topic ${NAME}.* --topic V*`,
    ],
  },
  async begin(context) {
    const { lockstep, databases, seed, isBrief } = context;
    const changes = await databases.drawChanges(lockstep.reference, { seed: -seed, isBrief, tables: isBrief ? 1 : 2 });
    return new Views(context, changes, new TypedTable(await databases.columnTypes(lockstep.reference)));
  },
};

class Views implements Rounds {
  private readonly tools: typeof Generator;
  private readonly random: SeededRandom;
  private readonly generator: Generator.ViewQueries;
  private readonly probes: Probe<Site>[] = [];
  private count = 0;

  /** @param typed tables with all types of the database, which the generator of views does not read */
  constructor(
    private readonly context: Context,
    private readonly typed: Changes,
    private readonly everyType: TypedTable,
  ) {
    this.tools = loadTools(context.release, ["sql/model/views/workload"]);
    this.random = new SeededRandom(context.seed);
    this.generator = new this.tools.ViewQueries(this.random);
  }

  async run(round: number): Promise<void> {
    const { lockstep, databases, patienceMs, isBrief } = this.context;
    const { TABLES, drawWrite } = this.tools;
    await lockstep.require("Connect starts", (site) => site.untilReady("connect", patienceMs));
    await lockstep.require("The SQL server starts", (site) => site.untilReady("sql", patienceMs));
    if (round === 0) await this.capture();
    for (let created = 0; created < (isBrief ? 1 : 3); created++) await this.createView(created === 0);

    const mark = FIRST_MARK + round;
    const statements = [
      ...this.typed.drawRound(),
      // Each round writes an event with each type, whose encoding must be the release's.
      `UPDATE ${TYPED_TABLE} SET id = id`,
      ...Array.from({ length: 20 }, () => drawWrite(this.random).sql),
      ...TABLES.map(({ name, key }) => `INSERT INTO ${name} (${key.join()}) VALUES (${key.map(() => mark).join()})`),
    ];
    await lockstep.prepare((site) => databases.execute(site, NAME, statements));
    const isComplete = (seen: unknown) => (seen as Selected).rows.items.some((row) => row.startsWith(`[${mark},`));
    await lockstep.settle(TABLES.map(({ name }) => ({ ...probeOf(name, name), isComplete })));
    await lockstep.settle(this.probes);
    // The first round asks the candidate for a new table, and the second for one that the release has declared.
    for (const sql of round < 2 ? this.expressions() : []) await lockstep.step(sql, (site) => viewer.select(site, sql));
  }

  private expressions(): string[] {
    const { release, seed, isBrief } = this.context;
    const hand = { hand: seed - 1, size: isBrief ? 10 : 150 };
    return [this.everyType.withOperators(), this.everyType.withFunctions(release)].flatMap((all) =>
      deal(shuffled(all), hand),
    );
  }

  private async capture(): Promise<void> {
    const { lockstep, databases } = this.context;
    const { TABLES, drawInsert } = this.tools;
    const statements = TABLES.flatMap((table) => [
      `CREATE TABLE ${table.name} (${table.columns}, PRIMARY KEY (${table.key.join()}))`,
      ...Array.from({ length: 8 }, () => drawInsert(this.random, table).sql),
    ]);
    await lockstep.prepare((site) =>
      databases.execute(site, NAME, [...this.typed.setup, ...this.everyType.setup, ...statements]),
    );
    await lockstep.require("The connector is created", (site) => this.createConnector(site));

    const names = [TYPED_TABLE, ...[...this.typed.tables, ...TABLES].map(({ name }) => name)];
    await lockstep.settle(
      names.map((name) => ({ name: `The snapshot of ${name}`, read: (site) => this.snapshotOf(site, name) })),
    );
    const topic = `${NAME}.public.${TYPED_TABLE}`;
    this.probes.push({ name: `The events of ${topic}`, read: (site) => readEvents(site, topic) });
    for (const name of names) {
      const statement = `CREATE TABLE ${name} WITH (KAFKA_TOPIC = '${NAME}.public.${name}', CHANGE_FORMAT = 'debezium');`;
      const isDeclared = await lockstep.step(statement, (site) => viewer.execute(site, statement));
      if (isDeclared && !TABLES.some((table) => table.name === name)) this.probes.push(probeOf(name, name));
    }
  }

  private async createConnector(site: Site): Promise<void> {
    const config = {
      name: NAME,
      "connector.class": "io.debezium.connector.postgresql.PostgresConnector",
      "database.hostname": "127.0.0.1",
      "database.port": `${(await this.context.databases.open(site, NAME)).port}`,
      "database.user": OWNER.user,
      "database.password": OWNER.password,
      "database.dbname": NAME,
      "topic.prefix": NAME,
      "publication.autocreate.mode": "filtered",
      "publish.via.partition.root": "true",
      "producer.override.sasl.jaas.config": jaasConfigOf(viewer.name),
    };
    // The changelog asks for these keys in a new connector. One that the release has created must keep its events without them.
    if (site.tree !== this.context.release) Object.assign(config, formerDefaultsOf(config));
    await site.succeed(viewer.name, ["connect", "create", "-"], JSON.stringify(config));
  }

  /** @throws until the table's topic has records, from which a declaration takes its columns */
  private async snapshotOf(site: Site, table: string): Promise<void> {
    const topic = `${NAME}.public.${table}`;
    const ends = await site.admin.listOffsets([{ topic, partition: 0 }], "latest");
    if (ends.get(`${topic}-0`) === 0) throw new Error(`${topic} is empty`);
  }

  private async createView(isRead: boolean): Promise<void> {
    const name = `V${++this.count}`;
    const { text, columns } = this.generator.draw(isRead ? 0 : this.random.below(3), !isRead);
    const statement = `CREATE VIEW ${name} WITH (PARTITIONS = ${this.random.pick([1, 1, 3])}) AS ${text};`;
    if (!(await this.context.lockstep.step(statement, (site) => viewer.execute(site, statement)))) return;
    if (isRead) this.generator.relations.push({ text: name, columns });
    this.probes.push(probeOf(name, `${name} AS ${text}`));
  }
}

function probeOf(relation: string, title: string): Probe<Site> {
  return { name: `The rows of ${title}`, read: (site) => viewer.select(site, `SELECT * FROM ${relation}`) };
}
