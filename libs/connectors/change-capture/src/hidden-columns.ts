// Makes the masks, hashes, truncations and exclusions of columns match or fail. They select columns by name, so a misspelled pattern, or a
// renamed column or table, would otherwise publish the values.
//
// The patterns are checked against the catalog once. From then on, each version of a table is compared with the previous one, so
// that dropping a hidden column does not stop the connector. Changing a rule starts over.
import { createHash } from "node:crypto";
import { ConfigError, type Properties, type SourceState } from "@moldau/connect";
import { anyOf, type NameFilter, patternsOf } from "./filters";
import { namesOf, qualifiedName, type TableId } from "./table";
import { unmatchedPatterns, withoutSalt } from "./unmatched-patterns";

export interface TableColumns extends TableId {
  readonly capturedColumns: readonly string[];
}

/** The state key of the digest of the rules that have been checked. */
const CHECKED = "hiding-rules";
/** The state key of the last version of each table with a hidden column, or that resembles such a table. */
const VERSIONS = "hidden-columns";

interface Version {
  readonly hidden: readonly string[];
  readonly shown: readonly string[];
}

/**
 * Whether a table may be another one under a new name, or the copy that an online migration fills, such as `_users_new` of
 * pt-online-schema-change. A migration also adds, drops or renames a few columns.
 */
function resembles([name, table]: readonly [string, Version], [otherName, other]: readonly [string, Version]): boolean {
  if (other.hidden.length === 0) return false;
  if (name.includes(`._${otherName.slice(otherName.indexOf(".") + 1)}_`)) return true;
  const [own, others] = [table, other].map(({ hidden, shown }) => [...hidden, ...shown]) as [string[], string[]];
  const shared = own.filter((column) => others.includes(column)).length;
  const hasHiddenName = other.hidden.some((column) => own.includes(column));
  return hasHiddenName && 3 * shared >= 2 * (own.length + others.length - shared);
}

export class HiddenColumns {
  private readonly rules: readonly { key: string; patterns: string[]; matches: NameFilter }[];
  private readonly digest: string;
  private versions = new Map<string, Version>();

  constructor(
    excluded: readonly string[] | undefined,
    properties: Properties,
    private readonly state: SourceState | undefined,
  ) {
    const masks = Object.keys(properties).filter((key) => /^column\.(mask|truncate)\./.test(key));
    const lists = [["column.exclude.list", excluded], ...masks.sort().map((key) => [key, [properties[key]!]])];
    this.rules = (lists as [string, string[] | undefined][])
      .map(([key, list]) => ({ key, patterns: patternsOf(list), matches: anyOf(key, list) }))
      .filter(({ patterns }) => patterns.length > 0);
    const allPatterns = this.rules.map(({ patterns }) => patterns);
    this.digest = createHash("sha256").update(JSON.stringify(allPatterns)).digest("base64");
    if (this.isChecked) this.versions = new Map(JSON.parse(state!.get(VERSIONS)!) as [string, Version][]);
  }

  get hasRules(): boolean {
    return this.rules.length > 0;
  }

  get needsCheck(): boolean {
    return this.rules.length > 0 && !this.isChecked;
  }

  /** After `check`, whether a column of the table is masked or excluded. */
  hasHidden(table: TableId): boolean {
    return Boolean(this.versions.get(qualifiedName(table))?.hidden.length);
  }

  private get isChecked(): boolean {
    return this.state?.get(CHECKED) === this.digest;
  }

  /** @throws ConfigError if a pattern matches no column */
  check(tables: readonly TableColumns[]): void {
    const columns = tables.flatMap((table) =>
      namesOf(table).flatMap((name) => table.capturedColumns.map((column) => `${name}.${column}`)),
    );
    for (const { key, patterns } of this.rules) {
      const [problem] = unmatchedPatterns([[withoutSalt(key), patterns]], { namespaces: [], tables: [], columns });
      if (problem) throw new ConfigError(`${problem} Correct or remove it.`, { key });
    }
    const all = tables.map((table) => [qualifiedName(table), this.versionOf(table)] as const);
    const hiding = all.filter(([, each]) => each.hidden.length > 0);
    this.versions = new Map(
      all.filter((each) => each[1].hidden.length > 0 || hiding.some((other) => resembles(each, other))),
    );
    this.store();
    this.state?.set(CHECKED, this.digest);
  }

  /**
   * Call it for each version of a captured table, before its first event.
   * @throws ConfigError if it may show the values that were hidden under another name
   */
  review(table: TableColumns): void {
    if (this.rules.length === 0) return;
    const name = qualifiedName(table);
    const [before, now] = [this.versions.get(name), this.versionOf(table)];
    const similar = () => [...this.versions].filter((other) => resembles([name, now], other));
    for (const [formerName, former] of before ? [[name, before] as const] : similar()) {
      const lost = former.hidden.find((column) => !now.hidden.includes(column));
      const exposed =
        now.shown.find((column) => column === lost) ?? now.shown.find((column) => !former.shown.includes(column));
      if (lost === undefined || exposed === undefined) continue;
      const [from, to] = [`${formerName}.${lost}`, `${name}.${exposed}`];
      throw new ConfigError(
        `${to} may have the values of ${from}, but no mask or exclusion matches it. Change the pattern so that it matches both, as in (${from}|${to}). If the column may be published, any other change of the patterns confirms that.`,
      );
    }
    if (now.hidden.length > 0 || before) this.versions.set(name, now);
    if (JSON.stringify(before) !== JSON.stringify(this.versions.get(name))) this.store();
  }

  private versionOf(table: TableColumns): Version {
    const isHidden = (column: string) =>
      namesOf(table).some((name) => this.rules.some(({ matches }) => matches(`${name}.${column}`)));
    const hidden = table.capturedColumns.filter(isHidden);
    return { hidden, shown: table.capturedColumns.filter((column) => !hidden.includes(column)) };
  }

  private store(): void {
    this.state?.set(VERSIONS, JSON.stringify([...this.versions]));
  }
}
