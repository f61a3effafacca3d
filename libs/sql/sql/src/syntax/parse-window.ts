// The windows of both dialects: ksqlDB's windows of time, and the standard dialect's windows of rows after OVER.
import type { Duration, Frame, Window, Within } from "./ast";
import type { Cursor } from "./cursor";
import { notInViews } from "./other-dialects";
import { parseDuration } from "./parse-literal";
import { SqlError } from "./sql-error";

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
  const extent =
    kind === "SESSION"
      ? { kind, gap: after("(") }
      : kind === "TUMBLING"
        ? { kind, size: after("(", "SIZE") }
        : { kind, size: after("(", "SIZE"), advance: after(",", "ADVANCE", "BY") };
  let retention: Duration | undefined;
  let grace: Duration | undefined;
  while (!(retention && grace) && cursor.accept(",")) {
    if (!retention && cursor.accept("RETENTION")) retention = parseDuration(cursor);
    else grace = grace ? cursor.fail() : after("GRACE", "PERIOD");
  }
  cursor.expect(")");
  return { ...extent, retention, grace, at: cursor.since(first) };
}

export function acceptFrame(cursor: Cursor): Frame | undefined {
  const first = cursor.token;
  const unit = cursor.acceptOneOf("ROWS", "RANGE", "GROUPS");
  if (!unit) return undefined;
  const bound = (): number => {
    if (cursor.accept("CURRENT", "ROW")) return 0;
    if (unit === "RANGE" && !cursor.sees("UNBOUNDED"))
      throw notInViews("RANGE with a distance", cursor.spanOf(cursor.token), "Use ROWS, or a subquery.");
    const distance = cursor.accept("UNBOUNDED") ? Infinity : cursor.integer();
    return cursor.expectOneOf("PRECEDING", "FOLLOWING") === "PRECEDING" ? 0 - distance : distance;
  };
  const hasEnd = cursor.accept("BETWEEN");
  const start = bound();
  if (hasEnd) cursor.expect("AND");
  const end = hasEnd ? bound() : 0;
  if (start === Infinity || end === -Infinity || Math.sign(start) > Math.sign(end))
    throw new SqlError("The frame ends before it starts.", cursor.since(first));
  if (cursor.sees("EXCLUDE")) throw notInViews("EXCLUDE in a frame", cursor.spanOf(cursor.token));
  return { unit, start, end };
}
