// The definitions of views in one session. Each is checked when it arrives, and those of a transaction run together at COMMIT.
import {
  type Catalog,
  findRelation,
  formatRelationName,
  NO_SPAN,
  prefixesOf,
  qualifiedName,
  type RelationName,
  STATEMENT_LENGTH_MAX,
  type ViewQuery,
  mapRelations,
} from "@moldau/sql";
import { asViewName, type Database, findSource, hasOtherCase, inSession } from "../catalog/database";
import { storedViewName, swapCase } from "../dialect/names";
import { PostgresError, statementErrorOf } from "../errors";
import type { PostgresHost, Requester } from "../host";
import type { Settings } from "../session/settings";
import type { Definition } from "./parse";
import { statementOf, type Step, ViewChanges } from "./view-changes";

type Sources = Catalog["sources"];

/** Each statement of a transaction checks all earlier ones again. */
const STEPS_MAX = 200;

export class Definitions {
  private steps: readonly Step[] = [];
  /** The steps at each savepoint that was set after the first of them. */
  private readonly savepoints = new Map<string, readonly Step[]>();
  /** The columns that each query has as a new view, in JSON. */
  private readonly columns = new WeakMap<ViewQuery, string>();

  constructor(
    private readonly host: PostgresHost,
    private readonly requester: Requester,
    private readonly database: Database,
    private readonly settings: Pick<Settings, "get" | "isReadOnly" | "searchPath">,
  ) {}

  async add(definition: Definition): Promise<void> {
    if (this.settings.isReadOnly)
      throw new PostgresError("read_only_sql_transaction", `A read-only transaction cannot run ${definition.tag}.`);
    const { caller } = this.requester;
    await caller.confirm();
    const { catalog } = await this.host.latestSession(caller);
    const { steps } = this.applied(definition, new ViewChanges(catalog, this.steps), catalog.sources);
    if (steps === this.steps) return;
    if (steps.length > STEPS_MAX || steps.map(statementOf).join("").length > STATEMENT_LENGTH_MAX)
      throw new PostgresError("program_limit_exceeded", "The transaction changes too many views. Commit more often.");
    this.steps = await this.checked(steps);
  }

  /** Resolves with the warnings of the statements. */
  async commit(): Promise<string[]> {
    const { steps } = this;
    this.discard();
    const aside = steps.find(({ kind }) => kind === "setAside");
    if (aside)
      throw new PostgresError(
        "feature_not_supported",
        `A view can only become dbt's backup if the same transaction gives its name, ${swapCase(aside.name)}, to another.`,
      );
    return steps.length > 0 ? this.host.run(this.requester, steps.map(statementOf)) : [];
  }

  discard(): void {
    this.steps = [];
    this.savepoints.clear();
  }

  savepoint(name: string): void {
    if (this.steps.length === 0) return;
    if (this.savepoints.size >= STEPS_MAX)
      throw new PostgresError(
        "program_limit_exceeded",
        "The transaction has too many savepoints after a change of a view.",
      );
    this.savepoints.set(name, this.steps);
  }

  rollBackTo(name: string): void {
    this.steps = this.savepoints.get(name) ?? [];
  }

  /** @throws PostgresError if a query would read the former state of a view that this transaction changes */
  requireCommitted(written: RelationName): void {
    const name = this.changedName(written);
    if (!name) return;
    throw new PostgresError(
      "object_not_in_prerequisite_state",
      `This transaction changes the view "${swapCase(name.text)}", which takes effect at COMMIT. Read it afterwards.`,
    );
  }

  /** The name with its schema, if this transaction changes such a view. */
  private changedName(written: RelationName): RelationName | undefined {
    const name = asViewName(written);
    const { text, path, at } = name;
    const names = path
      ? [name]
      : this.settings.searchPath.map((schema) => qualifiedName([storedViewName(swapCase(schema)), text], at));
    const changed = names.find((each) => this.steps.some((step) => step.name === each.text));
    return changed && qualifiedName(changed.path!.slice(-2), at);
  }

  private applied(definition: Definition, changes: ViewChanges, sources: Sources): ViewChanges {
    const qualified = (name: RelationName) => this.changedName(name) ?? inSession(name, sources, this.database);
    const existing = (written: RelationName) => {
      const name = qualified(written);
      // A query also finds a name outside the search path, but a change must not.
      const isInPath = name.path !== undefined || this.settings.searchPath.includes("public");
      const stored = isInPath && !this.changedName(written) ? findSource(name, sources, this.database) : undefined;
      return stored?.name ?? this.newNameOf(name, sources);
    };
    switch (definition.kind) {
      case "create": {
        const { columns, orReplace, ifNotExists } = definition;
        if (definition.isTable) this.requireModel(definition);
        const name = { text: this.newNameOf(definition.name, sources), at: NO_SPAN };
        if (ifNotExists && changes.viewOf(name.text)) return changes;
        const query = mapRelations(definition.query, (each) => this.requireCase(each, qualified(each), sources));
        const view = { name, columns, query, orReplace, ifNotExists: false, properties: [], at: NO_SPAN };
        return changes.create({ kind: "createView", sourceKind: "TABLE", ...view });
      }
      case "rename": {
        const name = existing(definition.name);
        if (definition.ifExists && !changes.viewOf(name)) return changes;
        const schema = /^([^.]+)\./.exec(name)?.[1] ?? "PUBLIC";
        return changes.rename(name, qualifiedName([schema, storedViewName(definition.to)], NO_SPAN).text);
      }
      case "drop": {
        const names = definition.names.map(existing).filter((name) => !definition.ifExists || changes.viewOf(name));
        for (const name of names) changes.require(name);
        return changes.dropAll(names, definition.cascade);
      }
      case "dropSchema": {
        const schema = definition.schema;
        const names = changes.names.filter(
          (name) => name === qualifiedName([storedViewName(schema), name.split(".").at(-1)!], NO_SPAN).text,
        );
        if (definition.cascade || names.length === 0) return changes.dropAll(names, true);
        throw new PostgresError(
          "dependent_objects_still_exist",
          `The schema "${swapCase(schema)}" has views. Add CASCADE.`,
        );
      }
      case "refresh":
        changes.require(existing(definition.name));
        return changes;
      case "createSchema":
        return changes;
    }
  }

  /** The server ignores the case of a name. @throws PostgresError if it would therefore read another view */
  private requireCase(written: RelationName, name: RelationName, sources: Sources): RelationName {
    const source = findRelation(name, sources);
    const isPending = asViewName(name) !== name && this.steps.some((step) => step.name === name.text.toUpperCase());
    if (source ? !hasOtherCase(source, written, sources) : !isPending) return name;
    const text = (written.path ?? [written.text]).map(swapCase).join(".");
    throw new PostgresError("undefined_table", `The relation "${text}" does not exist. Write its name in lower case.`);
  }

  /** A table would keep its rows, and a view does not. Only for a model of dbt is that what the user wants. */
  private requireModel({ query }: Extract<Definition, { kind: "create" }>): void {
    const isSnapshot = query.terms.some(
      (term) =>
        term.kind === "select" && term.items.some((item) => "alias" in item && item.alias?.text === "DBT_SCD_ID"),
    );
    if (this.settings.get("application_name") === "dbt" && !isSnapshot) return;
    throw new PostgresError(
      "feature_not_supported",
      "This port cannot keep the rows of one moment in a table. Use CREATE VIEW, or create the table in the source database.",
    );
  }

  /** The name in the catalog of a view that is created with this name. */
  private newNameOf(name: RelationName, sources: Sources): string {
    const { text, path = [swapCase(this.settings.searchPath[0] ?? "public"), text], at } = name;
    const database = path.at(-3);
    if (database !== undefined && swapCase(database) !== this.database.name && prefixesOf(database, sources).size === 0)
      throw new PostgresError("feature_not_supported", `${formatRelationName(name)} is in another database.`);
    const full = qualifiedName(path, at);
    // A view must not hide a table that this name finds.
    const found = asViewName(full) === full ? undefined : findRelation(full, sources);
    return (found && !found.view ? full : asViewName(full)).text;
  }

  /**
   * If a replacement cannot give a view the columns of its new query, a swap drops the view first, as dbt would drop it
   * afterwards.
   */
  private async checked(steps: readonly Step[]): Promise<readonly Step[]> {
    const { catalog, error } = await this.host.check(this.requester.caller, steps.map(statementOf));
    const last = steps.at(-1)!;
    const isSwap = last.kind === "create" && last.isSwap === true;
    if (error && !(isSwap && error.message.includes(" cannot be replaced: ")))
      throw statementErrorOf({ reason: error.message });
    if (last.kind !== "create") return steps;
    const columns = JSON.stringify(catalog.sources.get(last.name)?.columns);
    if (!isSwap) this.columns.set(last.view.query, columns);
    if (!error && columns === this.columns.get(last.view.query)) return steps;
    const drop: Step = { kind: "drop", name: last.name, cascade: true };
    return this.checked([...steps.slice(0, -1), drop, { ...last, isSwap: false }]);
  }
}
