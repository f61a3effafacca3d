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

/** The texts that a row shows, in the order of its columns. Absent and false ones are left out. */
export type Texts = readonly (string | number | false | null | undefined)[];

/** The browser shows any white space as one space. */
const comparable = (text: string) => text.replace(/\s+/g, " ").trim().toLowerCase();
const joined = (texts: Texts) => texts.filter((each) => each || each === 0).join(" ");

/** The text that the request filters by; empty if there is none. */
export function filterOf(input: unknown): string {
  return comparable(validateInput(pageInput, input).q ?? "");
}

export function filtered<Row>(input: unknown, all: readonly Row[], textsOf: (row: Row) => Texts): readonly Row[] {
  const wanted = filterOf(input);
  return wanted === "" ? all : all.filter((row) => comparable(joined(textsOf(row))).includes(wanted));
}

/** The page that the request asks for. */
export function placeOf(input: unknown): { size: number; page: number } {
  const { size = 25, page = 1 } = validateInput(pageInput, input);
  return { size, page };
}

/** Filters a sorted list and returns one page of it. A page beyond the end is the last one, since lists shrink. */
export function pageOf<Row>(input: unknown, all: readonly Row[], textsOf: (row: Row) => Texts): Page<Row> {
  const { size, page: requested } = placeOf(input);
  const rows = filtered(input, all, textsOf);
  const page = Math.min(requested, Math.ceil(rows.length / size) || 1);
  return { rows: rows.slice((page - 1) * size, page * size), total: rows.length, page, size };
}

/** Works like `pageOf`, but first sorts the rows by their text. */
export function sortedPageOf<Row>(input: unknown, all: readonly Row[], textsOf: (row: Row) => Texts): Page<Row> {
  const sorted = all.map((row) => ({ row, text: joined(textsOf(row)) })).sort((a, b) => (a.text < b.text ? -1 : 1));
  const page = pageOf(input, sorted, ({ text }) => [text]);
  return { ...page, rows: page.rows.map(({ row }) => row) };
}
