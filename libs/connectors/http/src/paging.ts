// Decides from a response which records are new, and where the next request starts.
import { ConfigError, fieldOf, formatJson, isStruct, type Value } from "@moldau/connect";
import type { SourceSettings } from "./source-config";

/** `offset` is the value of `${offset}`, or the next URL for LINK_HEADER. The first `skip` records of that page have been read. */
export type PagePosition = { readonly offset: string; readonly skip: number };

export interface Page {
  readonly records: readonly { readonly value: Value; readonly position: PagePosition }[];
  readonly next: PagePosition;
  /** Whether the next request should follow at once. */
  readonly hasMore: boolean;
}

/** @throws ConfigError */
export function pageOf(
  body: Value,
  nextLink: string | undefined,
  { offset, skip }: PagePosition,
  settings: SourceSettings,
): Page {
  const key = "http.response.data.json.pointer";
  const data = at(body, settings[key]);
  if (data === undefined) throw new ConfigError(`The response has nothing at ${settings[key]}. Check ${key}.`, { key });
  const values = Array.isArray(data) ? (data as Value[]) : data === null ? [] : [data];
  const mode = settings["http.offset.mode"];

  if (mode === "SNAPSHOT") {
    const next = { offset, skip: 0 };
    return { records: values.map((value) => ({ value, position: next })), next, hasMore: false };
  }
  if (mode === "CURSOR_PAGINATION" || mode === "LINK_HEADER") {
    const records = values.map((value, i) => ({ value, position: { offset, skip: i + 1 } })).slice(skip);
    const cursor = mode === "LINK_HEADER" ? nextLink : textOf(at(body, settings["http.next.page.json.pointer"]!));
    if (cursor && cursor !== offset) return { records, next: { offset: cursor, skip: 0 }, hasMore: true };
    // The last page is requested again, because it may grow.
    return { records, next: { offset, skip: Math.max(skip, values.length) }, hasMore: false };
  }

  const offsets = values.map((value, i) =>
    mode === "CHAINING" ? offsetIn(value, settings) : String(BigInt(offset) + BigInt(i + 1)),
  );
  // An API whose filter includes the offset itself returns the last record again.
  const start = offsets[0] === offset ? Math.min(skip, offsets.lastIndexOf(offset) + 1) : 0;
  let next = { offset, skip: start > 0 || values.length === 0 ? skip : 0 };
  const records = values.slice(start).map((value, i) => {
    const own = offsets[start + i]!;
    next = { offset: own, skip: mode !== "CHAINING" ? 0 : own === next.offset ? next.skip + 1 : 1 };
    return { value, position: next };
  });
  return { records, next, hasMore: next.offset !== offset };
}

/** The target of `rel="next"` (RFC 8288). */
export function nextLinkOf(header: string): string | undefined {
  const links = [...header.matchAll(/<([^<>]*)>([^<]*)/g)];
  return links.find(([, , parameters]) => /\brel="?(?:[\w-]+ )*next\b/i.test(parameters!))?.[1];
}

function offsetIn(record: Value, settings: SourceSettings): string {
  const key = "http.offset.json.pointer";
  const offset = textOf(at(record, settings[key]!));
  if (offset === undefined) throw new ConfigError(`A record has nothing at ${settings[key]}. Check ${key}.`, { key });
  return offset;
}

function textOf(value: Value | undefined): string | undefined {
  return value === undefined || value === null ? undefined : typeof value === "string" ? value : formatJson(value);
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
