// Clients query the system catalogs for indexes, triggers, policies and much else that cannot exist here, with SQL that this
// server cannot plan. A SELECT with an inner join of such an empty catalog has no rows, whatever else it says. This file finds
// those SELECTs in the tokens, without parsing them, and replaces them. It works on "masked" text, in which strings are `'N'`
// and quoted names `"N"`.
import { isAlwaysEmpty } from "../catalog/tables";

/** A token, or the content of parentheses. */
type Item = string | Item[];

const TOKEN = /'\d+'|"\d+"|(?:[\w$.]|(?<=[\d.][eE])[-+](?=\d))+|[-+*/<>=~!@#%^&|?:]+|\S/g;
const DEPTH_MAX = 200;
const AFTER_FROM = /^(?:WHERE|GROUP|HAVING|WINDOW|ORDER|LIMIT|OFFSET)$/i;
const AGGREGATE = /(?:^|\.)(?:count|sum|min|max|avg|\w+_agg|bool_\w+)$/i;

const is = (item: Item | undefined, pattern: RegExp) => typeof item === "string" && pattern.test(item);

/** Undefined if the parentheses do not match, which the parser will report. */
function treeOf(masked: string): Item[] | undefined {
  const open: Item[][] = [[]];
  for (const [token] of masked.matchAll(TOKEN)) {
    const group: Item[] = [];
    if (token === ")") open.pop();
    else open.at(-1)!.push(token === "(" ? group : token);
    if (token === "(") open.push(group);
    if (open.length === 0 || open.length > DEPTH_MAX) return undefined;
  }
  return open.length === 1 ? open[0] : undefined;
}

function split(items: readonly Item[], separator: RegExp): Item[][] {
  const parts: Item[][] = [[]];
  for (const item of items) {
    if (is(item, separator)) parts.push([]);
    else parts.at(-1)!.push(item);
  }
  return parts;
}

function hasAggregate(items: readonly Item[]): boolean {
  return items.some((item, index) => {
    if (!Array.isArray(item) || is(item[0], /^SELECT$/i)) return false;
    return is(items[index - 1], AGGREGATE) || hasAggregate(item);
  });
}

/** Whether every term of a query is certainly empty. An aggregate without GROUP BY returns a row even for an empty input. */
function hasNoRows(query: readonly Item[]): boolean {
  return split(query, /^UNION$/i).every((term) => {
    const [select = [], from] = split(is(term[0], /^ALL$/i) ? term.slice(1) : term, /^FROM$/i);
    if (!is(select[0], /^SELECT$/i) || from === undefined) return false;
    return (!hasAggregate(select) || from.some((item) => is(item, /^GROUP$/i))) && joinsEmptyCatalog(from);
  });
}

function joinsEmptyCatalog(clauses: readonly Item[]): boolean {
  const from = split(clauses, AFTER_FROM)[0]!;
  if (from.some((item) => is(item, /^(?:RIGHT|FULL)$/i))) return false;
  return from.some((item, index) => {
    const isInner = is(from[index - 1], /^(?:,|JOIN)$/i) && !is(from[index - 2], /^(?:LEFT|OUTER)$/i);
    if (index > 0 && !isInner) return false;
    if (typeof item === "string") return isAlwaysEmpty(item.toLowerCase());
    return is(item[0], /^SELECT$/i) ? hasNoRows(item) : joinsEmptyCatalog(item);
  });
}

/** A query without rows that has the same column names. */
function emptyQuery(query: readonly Item[]): string {
  const columns = split(split(query, /^FROM$/i)[0]!.slice(1), /^,$/).map((column) => {
    const last = column.at(-1);
    const name = typeof last === "string" ? /(?:^|\.)([a-z_]\w*|"\d+")$/i.exec(last)?.[1] : undefined;
    return name === undefined || /^(?:END|NULL|TRUE|FALSE)$/i.test(name) ? "''" : `'' AS ${name}`;
  });
  return `SELECT ${columns.join(", ")} WHERE FALSE`;
}

/** Joins the tokens again. An empty subquery becomes FALSE after EXISTS, and NULL where it is a value. */
function print(items: readonly Item[]): string {
  const texts: string[] = [];
  for (const [index, item] of items.entries()) {
    const before = items[index - 1];
    if (typeof item === "string") texts.push(item);
    else if (is(before, /^(?:FROM|JOIN|IN|ANY|ALL|AS|ARRAY|UNION)$/i) || !hasNoRows(item))
      texts.push(`(${print(item)})`);
    else if (is(before, /^EXISTS$/i)) texts[texts.length - 1] = "FALSE";
    else texts.push("NULL");
  }
  return texts.join(" ");
}

/** Replaces each SELECT that cannot have rows in the masked text of a query that names a catalog. */
export function withoutEmptySelects(masked: string): string {
  const tree = treeOf(masked);
  if (tree === undefined) return masked;
  return hasNoRows(tree) ? emptyQuery(tree) : print(tree);
}
