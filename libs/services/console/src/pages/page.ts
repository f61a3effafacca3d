import type { Page, PageQuery, Reads, Writes } from "@moldau/console-api";
import type { Visitor } from "../access/visitor";
import type { Given } from "../given";

export type Readers<Name extends keyof Reads = keyof Reads> = {
  [K in Name]: (given: Given<Reads[K]["given"]>, visitor: Visitor) => Promise<Reads[K]["answer"]>;
};

export type Writers<Name extends keyof Writes = keyof Writes> = {
  [K in Name]: (given: Given<Writes[K]>, visitor: Visitor) => Promise<void>;
};

/** Filters a sorted list and cuts one page out of it. A page beyond the end is the last one, since lists shrink. */
export function pageOf<Row>(
  given: Pick<Given<PageQuery>, "text" | "whole">,
  all: readonly Row[],
  textOf: (row: Row) => string,
): Page<Row> {
  const wanted = given.text("q", "").trim().toLowerCase();
  const rows = wanted === "" ? all : all.filter((row) => textOf(row).toLowerCase().includes(wanted));
  const size = given.whole("size", { min: 1, max: 100, absent: 25 });
  const page = Math.min(given.whole("page", { min: 1, absent: 1 }), Math.ceil(rows.length / size) || 1);
  return { rows: rows.slice((page - 1) * size, page * size), total: rows.length, page, size };
}

/** The same, sorted by the text. */
export function sortedPageOf<Row>(
  given: Parameters<typeof pageOf>[0],
  all: readonly Row[],
  textOf: (row: Row) => string,
): Page<Row> {
  const sorted = all.map((row) => ({ row, text: textOf(row) })).sort((a, b) => (a.text < b.text ? -1 : 1));
  const page = pageOf(given, sorted, ({ text }) => text);
  return { ...page, rows: page.rows.map(({ row }) => row) };
}
