// The windows of both dialects: ksqlDB's windows of time, and the standard dialect's windows of rows after OVER.
import { SqlError } from "@moldau/sql-catalog";
import type { Duration, ExpressionOf, Frame, Window, Within } from "./ast";
import type { Cursor } from "./cursor";
import { notInViews } from "./other-dialects";
import { acceptInterval, standardIntervalOf } from "./parse-interval";
import { parseDuration } from "./parse-literal";

export function parseWithin(cursor: Cursor): Within {
  const first = cursor.token;
  const isPair = cursor.accept("(");
  const before = parseDuration(cursor);
  let after = before;
  if (isPair) {
    cursor.expect(",");
    after = parseDuration(cursor);
    cursor.expect(")");
  }
  const grace = cursor.accept("GRACE", "PERIOD") ? parseDuration(cursor) : undefined;
  return { before, after, grace, at: cursor.since(first) };
}

export function parseWindow(cursor: Cursor): Window {
  const first = cursor.token;
  // A window may have a name, which has no effect.
  if (cursor.seesName() && cursor.peek().kind === "word") cursor.advance();
  const kind = cursor.expectOneOf("TUMBLING", "HOPPING", "SESSION");
  const after = (...tokens: string[]) => {
    cursor.expect(...tokens);
    return parseDuration(cursor);
  };
  const parseExtent = () => {
    if (kind === "SESSION") return { kind, gap: after("(") };
    if (kind === "TUMBLING") return { kind, size: after("(", "SIZE") };
    return { kind, size: after("(", "SIZE"), advance: after(",", "ADVANCE", "BY") };
  };
  const extent = parseExtent();
  let retention: Duration | undefined;
  let grace: Duration | undefined;
  while (!(retention && grace) && cursor.accept(",")) {
    if (!retention && cursor.accept("RETENTION")) retention = parseDuration(cursor);
    else grace = grace ? cursor.fail() : after("GRACE", "PERIOD");
  }
  cursor.expect(")");
  return { ...extent, retention, grace, at: cursor.since(first) };
}

/**
 * Parses a frame such as `ROWS BETWEEN 2 PRECEDING AND CURRENT ROW`. Each end becomes a signed distance from the current
 * row: negative for PRECEDING, 0 for CURRENT ROW, and infinite for UNBOUNDED.
 */
export function acceptFrame(cursor: Cursor): Frame | undefined {
  const first = cursor.token;
  const unit = cursor.acceptOneOf("ROWS", "RANGE", "GROUPS");
  if (!unit) return undefined;
  const kinds = new Set<"time" | "number">();
  const length = (): number => {
    if (unit !== "RANGE") return cursor.integer();
    const interval = acceptInterval(cursor) ?? acceptBareInterval(cursor);
    kinds.add(interval ? "time" : "number");
    if (interval && (interval.months !== 0 || interval.ms < 0))
      throw new SqlError("The distance of a frame cannot be negative, or have months. Use days.", interval.at);
    return interval?.ms ?? cursor.integer();
  };
  const bound = (): number => {
    if (cursor.accept("CURRENT", "ROW")) return 0;
    const distance = cursor.accept("UNBOUNDED") ? Infinity : length();
    return cursor.expectOneOf("PRECEDING", "FOLLOWING") === "PRECEDING" ? 0 - distance : distance;
  };
  const hasEnd = cursor.accept("BETWEEN");
  const start = bound();
  if (hasEnd) cursor.expect("AND");
  const end = hasEnd ? bound() : 0;
  if (start === Infinity || end === -Infinity || Math.sign(start) > Math.sign(end))
    throw new SqlError("The frame ends before it starts.", cursor.since(first));
  if (cursor.sees("EXCLUDE")) throw notInViews("EXCLUDE in a frame", cursor.spanOf(cursor.token));
  if (kinds.size > 1) throw new SqlError("A frame cannot have both an interval and a number.", cursor.since(first));
  return { unit, start, end, isOfTime: (kinds.has("time") && [start, end].some(isDistance)) || undefined };
}

/** Whether an end of a frame is neither unbounded nor the current row. */
export const isDistance = (end: number): boolean => end !== 0 && Number.isFinite(end);

function acceptBareInterval(cursor: Cursor): ExpressionOf<"interval"> | undefined {
  if (cursor.token.kind !== "string") return undefined;
  const { text, at } = cursor.string();
  cursor.acceptPhrase("::", "INTERVAL");
  return standardIntervalOf(text, at);
}
