// Streams, tables, types and INSERT queries. The SQL server parses and checks them, under its /definitions routes.
import type { Script } from "../files/expand";
import { type Change, type Fields, isDrift, keyOf, type Resource } from "../planner/resource";
import { about, ApplyError, errorAt, type Warn } from "../problems";
import type { Driver } from "./driver";
import { type JsonApi, statusOf } from "./json-api";
import type { SchemaDriver } from "./schemas";

interface Definition {
  readonly name: string;
  readonly statement: string;
  readonly needs: readonly string[];
  readonly properties: Fields;
}

type Stored = Definition & { drop: string; isTerminated?: boolean };
type Located<T> = T & { script: number; line: number };

export class SqlDriver implements Driver {
  private stored: Promise<Map<string, Stored>> | undefined;
  private commandSequenceNumber: number | undefined;

  constructor(
    private readonly api: () => JsonApi,
    private readonly around: { declared: ReadonlyMap<string, Resource>; schemas: SchemaDriver; warn: Warn },
  ) {}

  async parse(scripts: readonly Script[]): Promise<Resource[]> {
    if (scripts.length === 0) return [];
    type Parsed = { definitions: Located<Definition>[]; error?: Located<{ message: string }> };
    const { definitions, error } = await this.call<Parsed>("/parse", {
      scripts: scripts.map(({ text }) => text),
    }).catch((failure: Error) => {
      throw errorAt(scripts[0]!.at, failure.message);
    });
    const placeOf = ({ script, line }: Located<object>) => ({
      ...scripts[script]!.at,
      line: scripts[script]!.at.line + line - 1,
    });
    if (error) throw errorAt(placeOf(error), error.message);
    return definitions.map((each) => ({
      type: "sql",
      name: each.name,
      fields: { statement: each.statement },
      initial: each.properties,
      needs: each.needs,
      at: placeOf(each),
      document: scripts[each.script]!.document,
      isUnmanaged: scripts[each.script]!.isUnmanaged,
    }));
  }

  async list(): Promise<string[]> {
    return [...(await this.definitions()).keys()];
  }

  async read(name: string): ReturnType<Driver["read"]> {
    const found = (await this.definitions()).get(name);
    if (found === undefined) return undefined;
    const warning = found.isTerminated
      ? `its query was terminated; to start it again, run moldau sql -e '${found.drop}' and apply`
      : undefined;
    return { fields: { statement: found.statement }, inherited: found.properties, needs: found.needs, warning };
  }

  /** Statements depend on each other, so the first change checks them all. */
  async check(change: Change, plan: readonly Change[]): Promise<void> {
    const { declared, schemas } = this.around;
    const changes = plan.filter((each) => each.type === "sql" && isDrift(each));
    if (change !== changes[0]) return;
    const stored = await this.definitions();
    for (const each of changes) {
      if (each.action === "update" && each.name.startsWith("TYPE ")) {
        throw new ApplyError([
          about(each, `it cannot be replaced; first run moldau sql -e '${stored.get(each.name)?.drop}'`),
        ]);
      }
      // Two versions of one query would both write each row.
      const stem = /^INSERT .* #/.exec(each.name)?.[0];
      const former =
        stem &&
        each.action === "create" &&
        [...stored.values()].find(({ name }) => name.startsWith(stem) && !declared.has(keyOf({ type: "sql", name })));
      if (former)
        throw new ApplyError([
          about(
            each,
            `another query inserts from the same sources; first run moldau sql -e '${former.drop}', or declare both`,
          ),
        ]);
    }
    const written = (type: string) =>
      plan.flatMap((each) => (each.type === type && isDrift(each) ? (each.declared ?? []) : []));
    const number = (text: string | undefined) => (text === undefined ? undefined : Number(text));
    const { error } = await this.call<{ error?: { index: number; message: string } }>("/check", {
      statements: await Promise.all(changes.map((each) => this.requestOf(each))),
      topics: written("topic").map(({ name, fields }) => ({
        name,
        partitions: number(fields.partitions),
        replicas: number(fields.replicas),
        retentionMs: number(fields["retention.ms"]),
      })),
      schemas: await Promise.all(
        written("schema").map(async (each) => ({ subject: each.name, ...(await schemas.sourceOf(each)) })),
      ),
    });
    if (error) throw new ApplyError([about(changes[error.index]!, error.message)]);
  }

  async write(change: Change): Promise<void> {
    type Entity = { commandSequenceNumber?: number; warnings?: { message: string }[] };
    const request = { ...(await this.requestOf(change)), commandSequenceNumber: this.commandSequenceNumber };
    const [result] = await this.api().call<Entity[]>("POST", "/ksql", request);
    this.commandSequenceNumber = result?.commandSequenceNumber;
    for (const { message } of result?.warnings ?? []) this.around.warn(about(change, message));
  }

  private async requestOf({ name, action, declared }: Change): Promise<{ ksql: string; streamsProperties?: Fields }> {
    if (declared === undefined) return { ksql: (await this.definitions()).get(name)?.drop ?? "" };
    const statement = declared.fields.statement!;
    return {
      ksql: action === "update" ? statement.replace("CREATE", "CREATE OR REPLACE") : statement,
      streamsProperties: declared.initial,
    };
  }

  /** Concurrent reads share a request. */
  private definitions(): Promise<Map<string, Stored>> {
    return (this.stored ??= this.call<Stored[]>("")
      .then((all) => new Map(all.map((each) => [each.name, each])))
      .finally(() => (this.stored = undefined)));
  }

  private async call<T>(path: string, body?: object): Promise<T> {
    return this.api()
      .call<T>(body ? "POST" : "GET", `/definitions${path}`, body)
      .catch((error: unknown) => {
        throw statusOf(error) === 404
          ? new Error("SQL files require the SQL server of a current release of Moldau")
          : error;
      });
  }
}
