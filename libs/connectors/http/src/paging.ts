// Decides from a response which records are new, and where the next request starts.
import { createHash } from "node:crypto";
import { ConfigError, fieldOf, formatJson, isStruct, type Value } from "@moldau/connect";
import type { SourceSettings } from "./source-config";

export type PagePosition = {
  /** The value of `${offset}`, or the URL of a page. The first `skip` records of that page have been read. */
  readonly offset: string;
  readonly skip: number;
  /** The fingerprint of that page's first record. */
  readonly first?: string;
  /** See list-end.ts: the fingerprint of the record before `offset`. */
  readonly last?: string;
  /** See ordered-chain.ts: the offset to request instead, and the fingerprints of the records at `offset`. */
  readonly from?: string;
  readonly seen?: string;
};

export interface Response {
  readonly values: readonly Value[];
  /** What `http.next.page.json.pointer` points to. */
  readonly cursor?: string | undefined;
  readonly nextUrl?: string | undefined;
  readonly bytes: number;
}

export interface Page {
  /** A record without a position is committed with the next one. */
  readonly records: readonly { readonly value: Value; readonly position: PagePosition | undefined }[];
  readonly next: PagePosition;
  /** Whether the next request should follow at once. */
  readonly hasMore: boolean;
  /** Records were added before those that were read, so polling the last page does not find the new ones. */
  readonly hasShifted?: boolean;
}

/**
 * Extracts the records and the cursor from the body of a response.
 * @throws ConfigError
 */
export function contentOf(body: Value, settings: SourceSettings): Pick<Response, "values" | "cursor"> {
  const key = "http.response.data.json.pointer";
  const data = at(body, settings[key]);
  if (data === undefined) throw new ConfigError(`The response has nothing at ${settings[key]}. Check ${key}.`, { key });
  const pointer = settings["http.next.page.json.pointer"];
  const values = listOf(data);
  return { values, cursor: pointer && textOf(at(body, pointer)) };
}

/**
 * Returns the unread records of a response, and the position of the next request.
 * @throws ConfigError
 */
export function pageOf(response: Response, position: PagePosition, settings: SourceSettings): Page {
  const { values } = response;
  const { offset } = position;
  const mode = settings["http.offset.mode"];

  if (mode === "SNAPSHOT") {
    const next = { offset, skip: 0 };
    return { records: values.map((value) => ({ value, position: next })), next, hasMore: false };
  }
  if (mode === "CURSOR_PAGINATION" || mode === "LINK_HEADER") return linkedPageOf(response, position, mode);
  return pageByRecordOffsets(values, position, settings);
}

/** Handles the modes in which the response names the next page. */
function linkedPageOf(response: Response, position: PagePosition, mode: "CURSOR_PAGINATION" | "LINK_HEADER"): Page {
  const { values } = response;
  const { offset, skip } = position;
  const first = values.length > 0 ? fingerprintOf(values[0]!) : (position.first ?? "");
  const hasShifted =
    first !== (position.first ?? first) && values.some((each) => fingerprintOf(each) === position.first);
  const records = values.map((value, i) => ({ value, position: { offset, skip: i + 1, first } })).slice(skip);
  const cursor = response.nextUrl ?? (mode === "CURSOR_PAGINATION" ? response.cursor : undefined);
  if (cursor && cursor !== offset) return { records, hasShifted, next: { offset: cursor, skip: 0 }, hasMore: true };
  // The last page is requested again, because it may grow.
  return { records, hasShifted, next: { offset, skip: Math.max(skip, values.length), first }, hasMore: false };
}

/** Handles the modes in which each record has an offset: a field for CHAINING, and its number for SIMPLE_INCREMENTING. */
function pageByRecordOffsets(values: readonly Value[], { offset, skip }: PagePosition, settings: SourceSettings): Page {
  const mode = settings["http.offset.mode"];
  const offsets = values.map((value, i) =>
    mode === "CHAINING" ? offsetIn(value, settings) : String(BigInt(offset) + BigInt(i + 1)),
  );
  // An API whose filter includes the offset itself returns the last record again.
  const start = offsets[0] === offset ? Math.min(skip, offsets.lastIndexOf(offset) + 1) : 0;
  let next = { offset, skip: start > 0 || values.length === 0 ? skip : 0 };
  const records = values.slice(start).map((value, i) => {
    const own = offsets[start + i]!;
    const readAtOffset = own === next.offset ? next.skip + 1 : 1;
    next = { offset: own, skip: mode === "CHAINING" ? readAtOffset : 0 };
    return { value, position: next };
  });
  return { records, next, hasMore: next.offset !== offset };
}

/** The target of `rel="next"` (RFC 8288). */
export function nextLinkOf(header: string): string | undefined {
  const links = [...header.matchAll(/<([^<>]*)>([^<]*)/g)];
  return links.find(([, , parameters]) => /\brel="?(?:[\w-]+ )*next\b/i.test(parameters!))?.[1];
}

export function fingerprintOf(value: Value): string {
  return createHash("sha256").update(formatJson(value)).digest("base64url").slice(0, 10);
}

/** @throws ConfigError */
export function offsetIn(record: Value, settings: SourceSettings): string {
  const key = "http.offset.json.pointer";
  const offset = textOf(at(record, settings[key]!));
  if (offset === undefined) throw new ConfigError(`A record has nothing at ${settings[key]}. Check ${key}.`, { key });
  return offset;
}

function textOf(value: Value | undefined): string | undefined {
  if (value === undefined || value === null) return undefined;
  return typeof value === "string" ? value : formatJson(value);
}

/** RFC 6901. */
function at(value: Value, pointer: string): Value | undefined {
  let current: Value | undefined = value;
  for (const token of pointer.split("/").slice(1)) {
    const name = token.replaceAll("~1", "/").replaceAll("~0", "~");
    if (Array.isArray(current)) current = (current as Value[])[Number(name)];
    else current = isStruct(current) && Object.hasOwn(current, name) ? fieldOf(current, name) : undefined;
  }
  return current;
}

function listOf(data: Value): Value[] {
  if (Array.isArray(data)) return data as Value[];
  return data === null ? [] : [data];
}
