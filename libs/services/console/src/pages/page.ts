import type { Page, Reads, Runs, Writes } from "@moldau/console-api";
import { validateInput } from "@moldau/services-kit";
import { integerLike, Type } from "@moldau/validation";
import type { UserContext } from "../access/user-context";
import { text } from "../input";

export type Readers<Name extends keyof Reads = keyof Reads> = {
  [K in Name]: (input: unknown, ctx: UserContext) => Promise<Reads[K]["response"]>;
};

export type Writers<Name extends keyof Writes = keyof Writes> = {
  [K in Name]: (input: unknown, ctx: UserContext) => Promise<Writes[K]["response"]>;
};

export type Runners = {
  [K in keyof Runs]: (input: unknown, ctx: UserContext) => Promise<Runs[K]["response"]>;
};

const pageInput = Type.Object({
  q: Type.Optional(text),
  size: Type.Optional(integerLike({ minimum: 1, maximum: 100 })),
  page: Type.Optional(integerLike({ minimum: 1 })),
});

/** Filters a sorted list and returns one page of it. A page beyond the end is the last one, since lists shrink. */
export function pageOf<Row>(input: unknown, all: readonly Row[], textOf: (row: Row) => string): Page<Row> {
  const { q = "", size = 25, page: requested = 1 } = validateInput(pageInput, input);
  const wanted = q.trim().toLowerCase();
  const rows = wanted === "" ? all : all.filter((row) => textOf(row).toLowerCase().includes(wanted));
  const page = Math.min(requested, Math.ceil(rows.length / size) || 1);
  return { rows: rows.slice((page - 1) * size, page * size), total: rows.length, page, size };
}

/** Works like `pageOf`, but first sorts the rows by their text. */
export function sortedPageOf<Row>(input: unknown, all: readonly Row[], textOf: (row: Row) => string): Page<Row> {
  const sorted = all.map((row) => ({ row, text: textOf(row) })).sort((a, b) => (a.text < b.text ? -1 : 1));
  const page = pageOf(input, sorted, ({ text }) => text);
  return { ...page, rows: page.rows.map(({ row }) => row) };
}
