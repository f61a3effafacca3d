// The changes that a transaction makes to views, as statements of the SQL server. They run at COMMIT, so a view that is created
// and renamed in one transaction is only ever computed under its final name.
//
// The catalog cannot rename a view, because its topic and its state carry the name. An existing view is therefore created again
// under the new name, its readers are replaced, and the old view is dropped.
import {
  type Catalog,
  findRelation,
  formatStatement,
  type Name,
  NO_SPAN,
  parseStatement,
  qualifiedName,
  quoteName,
  type RelationName,
  relationsOf,
  type Source,
  type StatementOf,
  mapRelations,
} from "@moldau/sql";
import { swapCase } from "../dialect/names";
import { PostgresError } from "../errors";

export type CreateView = StatementOf<"createView">;

export type Step =
  /** With `isSwap`, the view takes the place of one that dbt has set aside, and is about to drop with its readers. */
  | { readonly kind: "create"; readonly name: string; readonly view: CreateView; readonly isSwap?: boolean }
  | { readonly kind: "drop"; readonly name: string; readonly cascade: boolean }
  /** dbt has renamed the view to make room for its successor. */
  | { readonly kind: "setAside"; readonly name: string };

/** dbt builds a model under a temporary name, gives the former one this suffix, renames the new one, and drops the former. */
const DBT_BACKUP = /__DBT_BACKUP$/i;

/** The search for readers visits every view. */
const parsed = new WeakMap<Source, CreateView>();

const nameOf = (text: string): Name => ({ text, at: NO_SPAN });
const quoted = (name: string) => `"${swapCase(name)}"`;

/** An immutable list of steps, and the views that would exist after them. All names are those of the catalog. */
export class ViewChanges {
  constructor(
    private readonly catalog: Catalog,
    readonly steps: readonly Step[],
  ) {}

  /** Undefined if there is no such view. @throws PostgresError if the name is that of a stream or a table */
  viewOf(name: string): CreateView | undefined {
    const step = this.steps.findLast((each) => each.name === name);
    if (step) return step.kind === "create" ? step.view : undefined;
    const source = this.catalog.sources.get(name);
    if (!source || source.view)
      return source && parsed.getOrInsertComputed(source, () => parseStatement(source.statement) as CreateView);
    throw new PostgresError("wrong_object_type", `${quoted(name)} is not a view. Change it with moldau sql.`);
  }

  /** The names of all views. */
  get names(): string[] {
    const stored = [...this.catalog.sources.values()].flatMap(({ name, view }) => (view ? name : []));
    const dropped = (name: string) =>
      (this.steps.findLast((each) => each.name === name)?.kind ?? "create") !== "create";
    return [...new Set([...stored, ...this.steps.map(({ name }) => name)])].filter((name) => !dropped(name));
  }

  /** @throws PostgresError */
  require(name: string): CreateView {
    const view = this.viewOf(name);
    if (view) return view;
    throw new PostgresError("undefined_table", `The view ${quoted(name)} does not exist.`);
  }

  create(view: CreateView): ViewChanges {
    const name = view.name.text;
    const isSwap = this.steps.findLast((each) => each.name === name)?.kind === "setAside";
    const earlier = this.steps.filter((each) => each.name !== name || each.kind !== "setAside");
    return new ViewChanges(this.catalog, [...earlier, { kind: "create", name, view, isSwap }]);
  }

  /** Readers are dropped before what they read, so a list can have both in any order. */
  dropAll(names: readonly string[], cascade: boolean): ViewChanges {
    const drop = (changes: ViewChanges, name: string): ViewChanges => {
      if (!changes.viewOf(name)) return changes;
      const readers = changes.readersOf(name).filter((reader) => cascade || names.includes(reader));
      return readers.reduce(drop, changes).with({ kind: "drop", name, cascade });
    };
    return names.reduce(drop, this);
  }

  /** @throws PostgresError */
  rename(name: string, to: string): ViewChanges {
    // A swap that has changed the columns of a view has also dropped its readers, which dbt still believes to exist.
    if (DBT_BACKUP.test(to)) return this.viewOf(name) ? this.with({ kind: "setAside", name }) : this;
    const view = this.require(name);
    if (this.viewOf(to)) throw new PostgresError("duplicate_table", `The view ${quoted(to)} already exists.`);
    const renamed = { ...view, name: nameOf(to), orReplace: false, ifNotExists: false };
    const readers = this.readersOf(name);
    const isNew = !this.catalog.sources.has(name) && this.steps.filter((each) => each.name === name).length === 1;
    if (isNew && readers.length === 0)
      return new ViewChanges(
        this.catalog,
        this.steps.filter((each) => each.name !== name),
      ).create(renamed);
    const target = to.includes(".")
      ? qualifiedName(to.split(/\.(.*)/s, 2), NO_SPAN)
      : qualifiedName(["PUBLIC", to], NO_SPAN);
    const redirected = readers.reduce((changes, reader) => {
      const former = this.require(reader);
      const query = mapRelations(former.query, (each) => (this.sourceOf(each) === name ? target : each));
      return changes.create({ ...former, query, orReplace: true, ifNotExists: false });
    }, this.create(renamed));
    return redirected.dropAll([name], false);
  }

  private with(step: Step): ViewChanges {
    return new ViewChanges(this.catalog, [...this.steps, step]);
  }

  private sourceOf(name: RelationName): string {
    return findRelation(name, this.catalog.sources)?.name ?? name.text;
  }

  private readersOf(name: string): string[] {
    const reads = (reader: string) =>
      relationsOf(this.require(reader).query).some((each) => this.sourceOf(each) === name);
    return this.names.filter((reader) => reader !== name && reads(reader));
  }
}

/** The statement of a step, if it has one. A swap first tries to replace the view, which keeps its topic and its readers. */
export function statementOf(step: Step): string {
  if (step.kind === "setAside") return "";
  if (step.kind === "drop") return `DROP VIEW ${quoteName(step.name)}${step.cascade ? " CASCADE" : ""};`;
  const text = formatStatement({ ...step.view, orReplace: step.view.orReplace || step.isSwap === true });
  // The server would take these for variables.
  return text.replace(/\$\{[\w@]+\}/g, "$$$&");
}
