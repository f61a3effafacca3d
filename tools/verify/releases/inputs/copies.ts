// `moldau connect copy`, directly and through `moldau apply`, with drawn settings, while the source database changes.
import { SeededRandom } from "@moldau/base";
import { readCommitted } from "../../sql/deployment/read-committed";
import { type Setting, settingsOf } from "./connector-options";
import type { Changes, Database } from "./databases";
import { deal } from "./deck";
import { Unordered } from "./differences";
import type { Context, Rounds, Workload } from "./histories";
import type { Probe } from "./lockstep";
import { jaasConfigOf, type Site } from "./site";

const USER = "copier";
const SOURCE = "copied";
/** The rows of this table record the progress of a sink. */
const BOOKKEEPING = "moldau_copies";
const SETTINGS_PER_COPY = 4;
const COPIES_WITH_SETTINGS = 4;

interface Copy {
  readonly name: string;
  readonly settings: readonly Setting[];
  /** Whether a script writes files with `--print`, and applies them. */
  readonly isApplied: boolean;
  /** Whether the target has the source's tables before the copy starts. */
  readonly hasSchema: boolean;
}

interface Envelope {
  readonly schema?: { fields: { field: string; fields?: { field: string }[] }[] };
  readonly payload?: { op?: string; before?: unknown; after?: unknown; source?: { snapshot?: string } };
}

export const copies: Workload = {
  grants: {
    [USER]: [
      "--allow describe,alter --topic moldau-connect.copy*",
      "--allow read,write,create --topic copy* --topic __debezium-heartbeat.copy*",
      "--allow read --group connect-copy*",
      "--allow read,write,create --topic _moldau-apply",
      "--allow describe-configs,alter-configs,delete --topic copy*",
      "--allow delete --group connect-copy*",
    ],
  },
  async begin(context) {
    const { lockstep, databases, seed, isBrief } = context;
    const changes = await databases.drawChanges(lockstep.reference, { seed, isBrief, tables: isBrief ? 2 : 4 });
    await lockstep.prepare((site) => databases.execute(site, SOURCE, changes.setup));
    return new Copies(context, changes);
  },
};

function drawCopies({ release, seed, isBrief }: Context): Copy[] {
  const random = new SeededRandom(seed);
  const hands = Array.from({ length: isBrief ? 1 : COPIES_WITH_SETTINGS }, (_, index) =>
    deal(settingsOf(release), {
      hand: (seed - 1) * COPIES_WITH_SETTINGS + index,
      size: isBrief ? 1 : SETTINGS_PER_COPY,
    }),
  );
  return (isBrief ? hands : [[], ...hands]).map((settings, index) => ({
    name: `copy${index + 1}`,
    settings,
    isApplied: (seed + index) % 2 === 1,
    hasSchema: random.chance(0.5),
  }));
}

function titleOf({ name, settings, isApplied, hasSchema }: Copy): string {
  const traits = [isApplied ? "applied" : "direct", hasSchema ? "prepared target" : "empty target"];
  return `${name} (${[...traits, ...settings.map(({ key, value }) => `${key}=${value}`)].join(", ")})`;
}

class Copies implements Rounds {
  private running: Copy[] = [];

  constructor(
    private readonly context: Context,
    private readonly changes: Changes,
  ) {}

  async run(round: number): Promise<void> {
    const { lockstep, databases, patienceMs } = this.context;
    await lockstep.require("Connect starts", (site) => site.untilReady("connect", patienceMs));
    if (round === 0) for (const copy of drawCopies(this.context)) await this.create(copy);
    else await this.keep((copy) => this.deploy(copy));
    if (this.running.length === 0) throw new Error(`The release rejects every copy: ${lockstep.rejected.at(-1)}`);
    const statements = this.changes.drawRound();
    await lockstep.prepare((site) => databases.execute(site, SOURCE, statements));
    await this.keep((copy) => this.verify(copy));
    await lockstep.settle((await Promise.all(this.running.map((copy) => this.probesOf(copy)))).flat());
  }

  /** A copy that has failed on the release stops at a record that no seed fixes, so it is not compared any further. */
  private async keep(works: (copy: Copy) => Promise<boolean>): Promise<void> {
    const results = await Promise.all(this.running.map(works));
    this.running = this.running.filter((_, index) => results[index]);
  }

  /** If the release rejects the settings, each half of them gets a copy of its own. */
  private async create(copy: Copy): Promise<void> {
    const { lockstep, databases } = this.context;
    const { name, settings, hasSchema } = copy;
    await lockstep.prepare((site) => databases.execute(site, name, hasSchema ? this.changes.schema : []));
    if (await this.deploy(copy)) return void this.running.push(copy);
    for (const connector of ["source", "sink"])
      await fetch(`${await lockstep.reference.url("connect", USER)}/connectors/${name}-${connector}`, {
        method: "DELETE",
      });
    if (settings.length <= 1) return;
    const half = Math.floor(settings.length / 2);
    await this.create({ ...copy, name: `${name}a`, settings: settings.slice(0, half) });
    await this.create({ ...copy, name: `${name}b`, settings: settings.slice(half) });
  }

  /** What the user's script does on each deployment. */
  private async deploy(copy: Copy): Promise<boolean> {
    return this.context.lockstep.step(`${titleOf(copy)} is deployed`, async (site) => {
      if (!copy.isApplied) return this.runCopy(site, copy);
      const files = await site.succeed(USER, [...(await this.wordsOf(site, copy)), "--print"]);
      const plan = await site.succeed(USER, ["apply", "-f", "-", "--owner", copy.name, "--yes"], files);
      return { plan: plan.match(/^(Plan: .*|No changes\.)/m)?.[0], ...(await this.runCopy(site, copy)) };
    });
  }

  private verify(copy: Copy): Promise<boolean> {
    return this.context.lockstep.step(`${titleOf(copy)} is verified`, (site) => this.runCopy(site, copy));
  }

  private async runCopy(site: Site, copy: Copy): Promise<object> {
    const words = [...(await this.wordsOf(site, copy)), "--output", "json"];
    const { status, output, errors } = await site.moldau(USER, words);
    if (output === "") throw new Error(`exit status ${status}: ${errors.trim().split("\n").at(-1)}`);
    const { tables } = JSON.parse(output) as { tables: { name: string; problem?: string }[] };
    return { status, equal: new Unordered(tables.filter(({ problem }) => !problem).map(({ name }) => name)) };
  }

  private async wordsOf(site: Site, { name, settings }: Copy): Promise<string[]> {
    const { databases, isBrief } = this.context;
    const [source, target] = [await databases.open(site, SOURCE), await databases.open(site, name)];
    const credentials: Setting[] = [
      { connector: "source", key: "producer.override.sasl.jaas.config", value: jaasConfigOf(USER) },
      { connector: "sink", key: "consumer.override.sasl.jaas.config", value: jaasConfigOf(USER) },
    ];
    // The long form drops columns, and the changelog asks for this key if a copy is to keep them.
    const kept: Setting[] = isBrief ? [] : [{ connector: "sink", key: "exact.schema.enabled", value: "false" }];
    const flags = [...credentials, ...kept, ...settings].flatMap(({ connector, key, value }) => [
      `--${connector}-config`,
      `${key}=${value}`,
    ]);
    return ["connect", "copy", source.url, target.url, "--name", name, ...flags];
  }

  private async probesOf(copy: Copy): Promise<Probe<Site>[]> {
    const { lockstep, databases } = this.context;
    const topics = (await lockstep.reference.admin.describeTopics()).map(({ name }) => name);
    const title = titleOf(copy);
    return [
      { name: `${title}, target`, read: async (site) => readTarget(await databases.open(site, copy.name)) },
      ...topics
        .filter((topic) => topic.startsWith(`${copy.name}.`) && !topic.endsWith(".transaction"))
        .map((topic) => ({ name: `${title}, topic ${topic}`, read: (site: Site) => readEvents(site, topic) })),
    ];
  }
}

async function readTarget(target: Database): Promise<object> {
  const columns = await target.query(`
    SELECT relname, attname || ' ' || format_type(atttypid, atttypmod) || CASE WHEN attnotnull THEN ' NOT NULL' ELSE '' END AS text
    FROM pg_attribute JOIN pg_class ON pg_class.oid = attrelid
    WHERE relnamespace = 'public'::regnamespace AND relkind = 'r' AND attnum > 0 AND NOT attisdropped`);
  const tables: Record<string, object> = {};
  for (const name of new Set(columns.map(({ relname }) => relname!))) {
    const rows = name === BOOKKEEPING ? [] : await target.query(`SELECT * FROM "${name}"`);
    tables[name] = {
      columns: new Unordered(columns.filter(({ relname }) => relname === name).map(({ text }) => text!)),
      count: rows.length,
      rows: new Unordered(rows.map((row) => JSON.stringify(row, Object.keys(row).sort()))),
    };
  }
  return tables;
}

/** A restart may repeat events, and the time of a repair is not fixed, so these are the distinct events other than repairs. */
export async function readEvents(site: Site, topic: string): Promise<object> {
  const [events, fields] = [new Set<string>(), new Set<string>()];
  const parse = (bytes: Uint8Array | null) => JSON.parse(bytes ? Buffer.from(bytes).toString() : "{}") as Envelope;
  for (const record of await readCommitted(site.admin, topic)) {
    const { schema, payload = {} } = parse(record.value);
    if (payload.source?.snapshot === "incremental") continue;
    events.add(JSON.stringify([payload.op, parse(record.key).payload, payload.before, payload.after]));
    for (const field of schema?.fields.find((each) => each.field === "after")?.fields ?? [])
      fields.add(JSON.stringify(field));
  }
  const policy = (await site.admin.topicConfigValues([topic], "cleanup.policy")).get(topic);
  return { policy, fields: new Unordered(fields), events: new Unordered(events) };
}
