import { type Position, type Range, RECORD_ROWS_MAX, type RecordRow, type TailResponse } from "@moldau/console-api";
import { validateInput } from "@moldau/services-kit";
import { Type } from "@moldau/validation";
import type { UserContext } from "../access/user-context";
import { nonNegative } from "../input";
import { readerOf, selectedRanges, selectionFields, sizeOf } from "./log-reader";
import { matcherOf, rowOf } from "./matcher";
import { Scan } from "./scan";

const tailInput = Type.Object({ ...selectionFields, positions: Type.Array(Type.Tuple([nonNegative, nonNegative])) });

/**
 * Searches the records after the browser's positions, newest first, until it has a page of matches or `signal` is
 * aborted. What remains is skipped, so a tail never falls behind a fast topic, and keeps nothing between requests.
 */
export async function readTail(ctx: UserContext, input: unknown, signal: AbortSignal): Promise<TailResponse> {
  const { positions: given, ...selection } = validateInput(tailInput, input);
  const matcher = matcherOf(ctx.registry, selection, rowOf);
  const { ranges: whole, offline } = await selectedRanges(ctx, await ctx.topic(selection.topic), selection);
  const positions = new Map(given);
  const ranges = whole.flatMap(([partition, start, end]): Range[] => {
    const position = positions.get(partition) ?? start;
    // A position after the end belongs to a deleted topic of the same name.
    const from = position > end ? start : Math.max(start, position);
    return from < end ? [[partition, from, end]] : [];
  });
  const read = readerOf(ctx, selection.topic, signal);
  const scan = new Scan({ ranges, limit: RECORD_ROWS_MAX, newestFirst: true, read, rowOf: matcher, signal });
  const records: RecordRow[] = [];
  while (records.length < RECORD_ROWS_MAX) {
    const row = await scan.next();
    if (row === undefined) break;
    records.push(row);
  }
  return {
    records,
    skipped: sizeOf(scan.rest()),
    positions: [
      ...whole.map(([partition, , end]): Position => [partition, end]),
      ...[...positions].filter(([partition]) => offline.includes(partition)),
    ],
  };
}
