/**
 * Decides how much of a suspect table a check must compare with its topic. That part is the *extent*, and it follows from the
 * *causes* of the suspicion. Causes are not stored: after a restart, each suspect table is compared as a whole.
 *
 * MySQL logs no events for the actions of foreign keys. If a row of `customers` is deleted, `orders` and `order_lines`
 * therefore become suspect. The cause for `orders` has a *reference*, such as customer_id = 7, and only those rows are
 * compared. Its check finds the deleted orders, which become the references for `order_lines`. The check of that table waits
 * until then.
 */
import type { Extent, Reference, Struct, Value } from "@moldau/connect";

/** A foreign key with an action. Tables have their qualified names. */
export interface Link {
  readonly child: string;
  readonly columns: readonly string[];
  readonly parent: string;
  readonly parentColumns: readonly string[];
}

/** The cause of a suspicion. */
export type Cause =
  | { readonly kind: "unknown" | "new-columns" }
  | {
      readonly kind: "references";
      /** Absent if only a check of the parent can tell. */
      readonly reference?: Reference;
      /** All foreign keys that the action can follow, at any depth. */
      readonly links: readonly Link[];
      readonly depth: number;
    };

interface Causes {
  kind: Cause["kind"];
  /** The references, by their fields. */
  readonly references: Map<string, { readonly fields: readonly string[]; readonly values: (readonly Value[])[] }>;
  readonly links: Set<Link>;
  depth: number;
}

export const UNKNOWN: Cause = { kind: "unknown" };
const VALUES_MAX = 10_000;
/** InnoDB's limit. Rows that refer to each other could otherwise be followed forever. */
const DEPTH_MAX = 15;

export class Extents {
  /** The causes by table. `pending` has those that no check covers yet, and `begun` has those of the running check. */
  private readonly pending = new Map<string, Causes>();
  private readonly begun = new Map<string, Causes>();

  add(name: string, cause: Cause): void {
    const causes = causesIn(this.pending, name, cause.kind);
    if (cause.kind !== "references") return;
    extend(causes, { ...cause, references: cause.reference ? [cause.reference] : [] });
  }

  /** Whether the table has no rows to look for until another has been checked. */
  awaitsParent(name: string): boolean {
    const isEmpty = (causes: Causes | undefined) => causes?.kind === "references" && causes.references.size === 0;
    if (!isEmpty(this.pending.get(name)) || this.begun.has(name)) return false;
    return [...this.pending, ...this.begun].some(
      ([other, causes]) => other !== name && !isEmpty(causes) && descendantsOf(other, causes.links).has(name),
    );
  }

  /**
   * Begins a check, which takes over the causes of an abandoned earlier check. Returns undefined if the whole table must be
   * compared.
   */
  begin(name: string): Extent | undefined {
    const added = this.pending.get(name);
    const causes = causesIn(this.begun, name, added?.kind ?? this.begun.get(name)?.kind ?? "unknown");
    if (added) extend(causes, { ...added, references: added.references.values() });
    this.pending.delete(name);
    if (causes.kind !== "references") return causes.kind === "unknown" ? undefined : { kind: causes.kind };
    const carried = [...causes.links].flatMap((link) => (link.parent === name ? link.parentColumns : []));
    return { kind: "references", references: [...causes.references.values()], carried: [...new Set(carried)] };
  }

  /** Ends a check, and returns what it means for other tables. Without `referring`, any row of the table may have changed. */
  end(name: string, referring: readonly Struct[] | undefined): [table: string, cause: Cause][] {
    const causes = this.begun.get(name);
    this.begun.delete(name);
    if (causes === undefined || referring?.length === 0) return [];
    const descendants = [...descendantsOf(name, causes.links)];
    if (referring === undefined) return descendants.flatMap((each) => (each === name ? [] : [[each, UNKNOWN]]));
    return deletionCauses(name, referring, { links: [...causes.links], depth: causes.depth + 1 });
  }

  /** Forgets a table that no longer exists. */
  drop(name: string): [table: string, cause: Cause][] {
    this.begin(name);
    return this.end(name, undefined);
  }
}

/** The causes for the tables that the deletion of these rows reaches. */
export function deletionCauses(
  parent: string,
  rows: readonly Struct[],
  { links, depth }: { links: readonly Link[]; depth: number },
): [table: string, cause: Cause][] {
  const cause = { kind: "references", links, depth } as const;
  const referenceOf = ({ columns, parentColumns }: Link): Reference => ({
    fields: columns,
    values: rows.map((row) => parentColumns.map((column) => row[column] ?? null)),
  });
  return [
    ...links.flatMap((link): [string, Cause][] =>
      link.parent === parent ? [[link.child, { reference: referenceOf(link), ...cause }]] : [],
    ),
    ...Array.from(descendantsOf(parent, links), (table): [string, Cause] => [table, cause]),
  ];
}

export function descendantsOf(name: string, links: Iterable<Pick<Link, "child" | "parent">>): Set<string> {
  const all = [...links];
  const found = new Set(all.flatMap(({ parent, child }) => (parent === name ? child : [])));
  for (const each of found) for (const { parent, child } of all) if (parent === each) found.add(child);
  return found;
}

/** Returns the table's entry, and creates it if needed. Causes of different kinds merge to `unknown`, which needs the whole table. */
function causesIn(all: Map<string, Causes>, name: string, kind: Cause["kind"]): Causes {
  const causes = all.get(name) ?? { kind, references: new Map(), links: new Set(), depth: 0 };
  if (causes.kind !== kind) causes.kind = "unknown";
  all.set(name, causes);
  return causes;
}

/** Merges more causes into an entry. Too many values, or too deep a cascade, make it `unknown`. */
function extend(causes: Causes, more: { references: Iterable<Reference>; links: Iterable<Link>; depth: number }): void {
  for (const link of more.links) causes.links.add(link);
  causes.depth = Math.max(causes.depth, more.depth);
  for (const { fields, values } of causes.kind === "references" ? more.references : []) {
    const id = JSON.stringify(fields);
    const known = causes.references.get(id) ?? { fields, values: [] };
    causes.references.set(id, known);
    for (const each of values) known.values.push(each);
    if (known.values.length > VALUES_MAX) causes.kind = "unknown";
  }
  if (causes.depth > DEPTH_MAX) causes.kind = "unknown";
}
