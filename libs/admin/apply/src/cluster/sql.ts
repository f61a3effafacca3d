// The driver of `moldau apply` for SQL streams, tables, types and INSERT queries. Each statement is one resource. Only the SQL
// server has the catalog, so it parses and checks the statements, under its /definitions routes.
//
// A resource with `capture` is a CREATE TABLES FROM CAPTURE. It stands for one table, called a member, for each database table
// that a change capture connector reads. `CapturedTables` finds those tables.
import { forEachLimited } from "@moldau/timers";
import type { Script } from "../files/expand";
import { neededFirst } from "../planner/dependencies";
import { type Change, type Fields, fieldsFrom, isDrift, keyOf, type Resource } from "../planner/resource";
import { about, ApplyError, errorAt, type Warn } from "../problems";
import { afterCaptures, CapturedTables, listOf, type Undeclared } from "./captured-tables";
import { REQUESTS_AT_ONCE, type Driver } from "./driver";
import { type JsonApi, statusOf } from "./json-api";
import type { SchemaDriver } from "./schemas";

interface Definition {
  readonly name: string;
  readonly statement: string;
  readonly needs: readonly string[];
  readonly properties: Fields;
  readonly capture?: string;
}

/** A definition in the server's catalog. `drop` is the statement that removes it. */
type CatalogEntry = Definition & {
  drop: string;
  isTerminated?: boolean;
  isBuiltIn?: boolean;
  columns?: string;
  queryId?: string;
  /** The CREATE TABLES FROM CAPTURE that has declared it. */
  partOf?: string;
};
/** What a statement would create now. `difference` is a difference from the existing one that CREATE OR REPLACE cannot remove. */
type Preview = { tableTopic?: string; columns?: string; difference?: string };
type Located<T> = T & { script: number; line: number };

export class SqlDriver implements Driver {
  private catalogRequest: Promise<Map<string, CatalogEntry>> | undefined;
  private commandSequenceNumber: number | undefined;
  private readonly captured: CapturedTables;

  constructor(
    private readonly api: () => JsonApi,
    private readonly context: {
      declared: ReadonlyMap<string, Resource>;
      schemas: SchemaDriver;
      timeoutMs: number;
      warn: Warn;
    },
  ) {
    const undeclared = (capture: string) => this.call<Undeclared>("/capture", { capture });
    this.captured = new CapturedTables({ ...context, undeclared });
  }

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
    const resources = definitions.map((each): Resource => ({
      type: "sql",
      capture: each.capture,
      name: each.name,
      fields: { statement: each.statement },
      initial: each.properties,
      needs: each.needs,
      at: placeOf(each),
      document: scripts[each.script]!.document,
      isUnmanaged: scripts[each.script]!.isUnmanaged,
    }));
    return afterCaptures(resources);
  }

  /** Adds what the statements imply: the columns that follow from changed schemas, and the compaction of tables' topics. */
  async complete(given: readonly Resource[]): Promise<Resource[]> {
    const resources = await this.withCapturedTables(given);
    const managed = resources.filter(({ isUnmanaged }) => !isUnmanaged);
    const definitions = neededFirst(
      managed.filter(({ type, capture }) => type === "sql" && !capture),
      ({ needs }) => needs,
    );
    if (definitions.length === 0) return [...resources];
    const statements = definitions.map(({ fields, initial }) => ({
      ksql: fields.statement,
      streamsProperties: initial,
    }));
    const previews = await this.api()
      .call<Preview[]>("POST", "/definitions/preview", { statements, ...(await this.assumptionsOf(managed)) })
      .catch(
        ({ message }: Error) => void this.context.warn(`the columns and topics of SQL are not compared: ${message}`),
      );
    const byResource = new Map(previews?.map((preview, index) => [definitions[index], preview]));
    const tableTopics = new Set(previews?.map(({ tableTopic }) => tableTopic));
    return resources.map((each) => {
      const { columns, difference } = byResource.get(each) ?? {};
      if (difference)
        this.context.warn(about({ ...each, declared: each }, `if it were recreated, it would have ${difference}`));
      if (columns) return { ...each, fields: { ...each.fields, columns } };
      if (each.type !== "topic" || !tableTopics.has(each.name)) return each;
      return { ...each, implied: { "cleanup.policy": "compact", ...each.implied } };
    });
  }

  async list(): Promise<string[]> {
    return [...(await this.definitions()).values()].flatMap(({ name, isBuiltIn, partOf }) =>
      isBuiltIn || partOf ? [] : name,
    );
  }

  async read(name: string, declared?: Resource): ReturnType<Driver["read"]> {
    const catalog = await this.definitions();
    const found = catalog.get(name);
    if (declared?.capture || found?.capture) {
      const tables = listOf(this.membersOf(name, catalog).map((each) => each.name));
      const exists = tables !== "" || (declared && (await this.captured.needsNothing(declared)));
      return exists ? { fields: { statement: found?.statement ?? declared!.fields.statement!, tables } } : undefined;
    }
    if (found === undefined) return undefined;
    const warning = found.isTerminated
      ? `its query was terminated; to start it again, run moldau sql -e '${found.drop}' and apply`
      : undefined;
    const { statement, columns, properties, queryId } = found;
    const needs = [...found.needs, ...found.needs.flatMap((each) => catalog.get(each)?.partOf ?? [])];
    return { fields: fieldsFrom({ statement, columns }), inherited: properties, origin: queryId, needs, warning };
  }

  /** Statements depend on each other, so the first change checks them all. */
  async check(change: Change, plan: readonly Change[]): Promise<void> {
    const { declared } = this.context;
    const changes = plan.filter((each) => each.type === "sql" && isDrift(each));
    if (change !== changes[0]) return;
    const catalog = await this.definitions();
    for (const each of changes) {
      if (each.action === "update" && each.name.startsWith("TYPE ")) {
        throw new ApplyError([
          about(each, `it cannot be replaced; first run moldau sql -e '${catalog.get(each.name)?.drop}'`),
        ]);
      }
      // The names of INSERT queries with the same target and sources differ only after the #. An edited query therefore has a
      // new name, and both versions would write each row.
      const sourcesPrefix = /^INSERT .* #/.exec(each.name)?.[0];
      const former =
        sourcesPrefix &&
        each.action === "create" &&
        [...catalog.values()].find(
          ({ name }) => name.startsWith(sourcesPrefix) && !declared.has(keyOf({ type: "sql", name })),
        );
      if (former)
        throw new ApplyError([
          about(
            each,
            `another query inserts from the same sources; first run moldau sql -e '${former.drop}', or declare both`,
          ),
        ]);
    }
    const checked = await this.checkableOf(changes, plan);
    const { error } = await this.call<{ error?: { index: number; message: string } }>("/check", {
      statements: [...checked.values()],
      ...(await this.assumptionsOf(plan.filter(isDrift).flatMap((each) => each.declared ?? []))),
    });
    if (error) throw new ApplyError([about([...checked.keys()][error.index]!, error.message)]);
  }

  async write(change: Change): Promise<void> {
    type Entity = { commandSequenceNumber?: number; warnings?: { message: string }[] };
    const warn = (message: string) => this.context.warn(about(change, message));
    const request = change.declared?.capture
      ? { ksql: await this.captured.script(change.declared, warn) }
      : await this.requestOf(change);
    if (request.ksql === "") return;
    const { commandSequenceNumber } = this;
    const results = await this.api().call<Entity[]>("POST", "/ksql", { ...request, commandSequenceNumber });
    this.commandSequenceNumber = results.at(-1)?.commandSequenceNumber;
    for (const { message } of results.flatMap(({ warnings = [] }) => warnings)) warn(message);
  }

  private async withCapturedTables(resources: readonly Resource[]): Promise<Resource[]> {
    const managed = resources.filter(({ type, isUnmanaged }) => type === "sql" && !isUnmanaged);
    const captures = managed.filter(({ capture }) => capture);
    if (captures.length === 0) return [...resources];
    const catalog = await this.definitions();
    // With several captures, it is unknown which one would have such a table.
    const unknown = (captures.length === 1 ? managed : [])
      .flatMap(({ name, fields, needs = [] }) => (catalog.get(name)?.statement === fields.statement ? [] : needs))
      .filter((name) => !catalog.has(name) && !resources.some((each) => each.type === "sql" && each.name === name));
    const completed = new Map<Resource, Resource>();
    for (const each of captures) {
      const members = this.membersOf(each.name, catalog).map(({ name }) => name);
      completed.set(each, await this.captured.complete(each, { members, unknown }));
      for (const problem of this.captured.problemsOf(each))
        this.context.warn(about({ ...each, declared: each }, problem));
    }
    return resources.map((each) => completed.get(each) ?? each);
  }

  private membersOf(name: string, catalog: ReadonlyMap<string, CatalogEntry>): CatalogEntry[] {
    return this.captured.own([...catalog.values()].filter(({ partOf }) => partOf === name));
  }

  /** Returns the requests that can be checked now. It omits statements that need tables which their capture does not show yet. */
  private async checkableOf(changes: readonly Change[], plan: readonly Change[]): Promise<Map<Change, object>> {
    const requests = new Map<Change, object>();
    const later = new Set<string>();
    for (const change of changes) {
      const { name, declared } = change;
      if (declared?.capture) {
        const ksql = this.captured.plannedScript(change, plan);
        if (ksql) requests.set(change, { ksql });
        if (ksql !== undefined) continue;
        later.add(name);
        this.context.warn(
          about(change, "its tables, and the statements that use them, are checked once the capture has them"),
        );
      } else if (declared?.needs?.some((each) => later.has(each))) later.add(name);
      else requests.set(change, await this.requestOf(change));
    }
    return requests;
  }

  /** The topics and schemas that a dry run assumes to exist. A schema that cannot be resolved has an error of its own. */
  private async assumptionsOf(resources: readonly Resource[]): Promise<object> {
    const all = (type: string) => resources.filter((each) => each.type === type);
    const number = (text: string | undefined) => (text === undefined ? undefined : Number(text));
    const schemas: object[] = [];
    await forEachLimited(all("schema"), REQUESTS_AT_ONCE, async (each) => {
      const source = await this.context.schemas.sourceOf(each).catch(() => undefined);
      if (source) schemas.push({ subject: each.name, ...source });
    });
    const topics = all("topic").map(({ name, fields }) => ({
      name,
      partitions: number(fields.partitions),
      replicas: number(fields.replicas),
      retentionMs: number(fields["retention.ms"]),
    }));
    return { topics, schemas };
  }

  /** Returns the request that makes the change: DROP, CREATE or CREATE OR REPLACE. */
  private async requestOf({ name, action, declared }: Change): Promise<{ ksql: string; streamsProperties?: Fields }> {
    if (declared === undefined) {
      const catalog = await this.definitions();
      const dropped = catalog.get(name)?.capture ? this.membersOf(name, catalog) : [catalog.get(name)];
      return { ksql: dropped.map((each) => each?.drop ?? "").join("\n") };
    }
    const statement = declared.fields.statement!;
    return {
      ksql: action === "update" ? statement.replace("CREATE", "CREATE OR REPLACE") : statement,
      streamsProperties: declared.initial,
    };
  }

  /** Reads the server's catalog, by name. Concurrent reads share a request. */
  private definitions(): Promise<Map<string, CatalogEntry>> {
    return (this.catalogRequest ??= this.call<CatalogEntry[]>("")
      .then((all) => new Map(all.map((each) => [each.name, each])))
      .finally(() => (this.catalogRequest = undefined)));
  }

  private async call<T>(path: string, body?: object): Promise<T> {
    return this.api()
      .call<T>(body ? "POST" : "GET", `/definitions${path}`, body)
      .catch((error: unknown) => {
        throw statusOf(error) === 404 ? new Error("SQL files require Moldau's SQL server") : error;
      });
  }
}
