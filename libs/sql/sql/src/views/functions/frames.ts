// Computes the frame of a window function: for each row of a sorted partition, the range of rows that the function reads.
// The ends of a frame are signed distances from the current row, where 0 is CURRENT ROW and an infinity is UNBOUNDED. ROWS
// counts rows, GROUPS counts groups of equal rank, and RANGE measures the difference in the ORDER BY key.

import { Decimal, type Row, Types, type Value } from "@moldau/rows";
import type { Compiler } from "../../planner/layout";
import { type Frame, isDistance, type SortKey, type Span, SqlError } from "../../syntax";
import { asDecimal, isNumeric } from "../../values/common-type";
import { converterOf } from "../../values/convert";
import { meaningOf } from "../../values/meanings";

/** Sorted rows. Rows of equal rank are a group. */
export interface Partition {
  readonly rows: readonly Row[];
  /** The group of each row. */
  readonly groups: readonly number[];
  /** The first row of each group, and then the number of rows. */
  readonly starts: readonly number[];
}

/** The first row of a frame, and the one after its last. */
export type Range = readonly [from: number, to: number];

export type Frames = (partition: Partition) => Range[];

/** @throws SqlError */
export function framesOf(frame: Frame, orderBy: readonly SortKey[], compiler: Compiler, at: Span): Frames {
  if (frame.unit !== "RANGE" || ![frame.start, frame.end].some(isDistance))
    return (partition) => partition.rows.map((_, index) => rangeOf(frame, index, partition));
  const [key, other] = orderBy;
  if (!key || other) throw new SqlError("RANGE with a distance needs ORDER BY with exactly one key.", at);
  const { positionOf, unit } = scaleOf(key, frame, compiler);
  const withPeers = {
    ...frame,
    start: isDistance(frame.start) ? 0 : frame.start,
    end: isDistance(frame.end) ? 0 : frame.end,
  };
  return (partition) => {
    const positions = partition.rows.map(positionOf);
    // Rows whose key is NULL lie at one end, and no distance reaches them.
    const [first, last] = [
      positions.findIndex((each) => each !== null),
      positions.findLastIndex((each) => each !== null),
    ];
    // The positions are sorted, so both ends only move forward.
    let [low, high] = [first, first];
    return positions.map((position, index): Range => {
      const [from, to] = rangeOf(withPeers, index, partition);
      if (position === null) return [from, to];
      const limitAt = (distance: number) => position + BigInt(distance) * unit;
      if (isDistance(frame.start)) while (low <= last && positions[low]! < limitAt(frame.start)) low++;
      if (isDistance(frame.end)) while (high <= last && positions[high]! <= limitAt(frame.end)) high++;
      const start = isDistance(frame.start) ? low : from;
      return [start, Math.max(start, isDistance(frame.end) ? high : to)];
    });
  };
}

/**
 * Maps the ORDER BY key to an integer position that grows in the order of the rows. `unit` is the size of a distance of 1 on
 * that scale.
 */
function scaleOf({ expression, descending, at }: SortKey, { isOfTime }: Frame, compiler: Compiler) {
  const { type, evaluate } = compiler.value(expression);
  const fits = isOfTime
    ? type.kind === "DATE" || type.kind.startsWith("TIMESTAMP")
    : isNumeric(type) && type.kind !== "DOUBLE" && !meaningOf(type);
  if (!fits)
    throw new SqlError(
      "The distance of RANGE must be an interval for a time, and a whole number for an exact number.",
      at,
    );
  // A distance in time is in milliseconds, and a position in microseconds.
  const scale = isOfTime ? 3 : asDecimal(type).scale;
  const convert = converterOf(type, isOfTime ? Types.MICRO_TIMESTAMP : asDecimal(type))!;
  const exactly = (value: Value) =>
    value instanceof Decimal ? value.withScale(scale).unscaled : BigInt(value as number);
  return {
    unit: 10n ** BigInt(scale),
    positionOf(this: void, row: Row): bigint | null {
      const value = convert(evaluate(row));
      return value === null ? null : exactly(value) * (descending ? -1n : 1n);
    },
  };
}

function rangeOf({ unit, start, end }: Frame, index: number, { rows, groups, starts }: Partition): Range {
  const boundary = (distance: number): number =>
    unit === "ROWS"
      ? Math.max(0, Math.min(index + distance, rows.length))
      : starts[Math.max(0, Math.min(groups[index]! + distance, starts.length - 1))]!;
  const from = boundary(start);
  return [from, Math.max(from, boundary(end + 1))];
}
