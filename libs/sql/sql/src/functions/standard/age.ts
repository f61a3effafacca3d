// PostgreSQL's AGE: the difference of two times in years, months, days and a rest. `views/logical/age.ts` chooses among these
// functions by how the result is used.
import { type DataType, DAY_MS, Decimal, excerpt, type Int64, splitMicros, Types, ValueError } from "@moldau/rows";
import { checkedTime, dateOf, modulo, monthStartMs } from "../../values/calendar";
import { differenceText } from "../../values/interval-text";
import { bound, strict, type VariantsByName } from "../definition";
import { unitName } from "../postgresql/dates";

/** PostgreSQL compares intervals as if each month had this many days. */
export const DAYS_OF_MONTH = 30;

const [MINUTE, HOUR, DAY] = [60e6, 3600e6, DAY_MS * 1000];

/** All parts have the same sign. */
interface Age {
  readonly months: number;
  /** The days and the rest of a day. */
  readonly micros: number;
}

function partsOf(time: Int64) {
  const ms = checkedTime(splitMicros(time).ms);
  const { year, month, day } = dateOf(ms);
  return { year, month, micros: (day - 1) * DAY + Number(BigInt(time) - BigInt(ms - modulo(ms, DAY_MS)) * 1000n) };
}

function ageOf(end: Int64, start: Int64): Age {
  const [sign, earlier, later] = end < start ? [-1, partsOf(end), partsOf(start)] : [1, partsOf(start), partsOf(end)];
  let months = 12 * (later.year - earlier.year) + later.month - earlier.month;
  let micros = later.micros - earlier.micros;
  if (micros < 0) {
    // The borrowed month has the length of the earlier time's month.
    micros += 1000 * (monthStartMs(earlier.year, earlier.month) - monthStartMs(earlier.year, earlier.month - 1));
    months--;
  }
  return { months: sign * months || 0, micros: sign * micros || 0 };
}

const whole = (value: number, unit: number) => BigInt(Math.trunc(value / unit));
const lengthOf = (days: number, micros: number) => BigInt(4 * days) * BigInt(DAY / 4) + BigInt(micros);

/** The unscaled value of each part, and its decimal places. */
const PARTS = new Map<string, readonly [(age: Age) => bigint, number]>([
  ["year", [({ months }) => whole(months, 12), 0]],
  ["month", [({ months }) => BigInt(months % 12), 0]],
  ["day", [({ micros }) => whole(micros, DAY), 0]],
  ["hour", [({ micros }) => whole(micros % DAY, HOUR), 0]],
  ["minute", [({ micros }) => whole(micros % HOUR, MINUTE), 0]],
  ["second", [({ micros }) => BigInt(micros % MINUTE), 6]],
  [
    "epoch",
    [({ months, micros }) => lengthOf(365.25 * Math.trunc(months / 12) + DAYS_OF_MONTH * (months % 12), micros), 6],
  ],
]);

function textOf({ months, micros }: Age): string {
  const counted = (count: number, unit: string) => (count === 0 ? [] : [`${count} ${unit}${count === 1 ? "" : "s"}`]);
  const rest = micros !== 0 || months === 0 ? [differenceText(micros)] : [];
  return [...counted(Math.trunc(months / 12), "year"), ...counted(months % 12, "mon"), ...rest].join(" ");
}

const TIMES = "end TIMESTAMP(6), start TIMESTAMP(6)";
const AGE_TYPE: DataType = { kind: "STRING", meaning: "opaque" };

export const ageFunctions: VariantsByName = {
  AGE: [
    { ...strict(TIMES, "STRING", (end: Int64, start: Int64) => textOf(ageOf(end, start))), resultType: () => AGE_TYPE },
  ],
  AGE_PART: [
    {
      ...bound(`unit CONST STRING, ${TIMES}`, "BIGINT", ({ constants: [unit] }) => {
        const [compute, places] = PARTS.get(unitName(unit)) ?? [];
        if (!compute) throw new ValueError(`${excerpt(String(unit))} is not one of ${[...PARTS.keys()].join(", ")}`);
        return (_unit: string, end: Int64, start: Int64) => new Decimal(compute(ageOf(end, start)), places!);
      }),
      resultType: (_types, [unit]) => Types.decimal(25, PARTS.get(unitName(unit))?.[1] ?? 0),
    },
  ],
  AGE_MILLISECONDS: [
    {
      ...strict(TIMES, "BIGINT", (end: Int64, start: Int64) => {
        const { months, micros } = ageOf(end, start);
        return new Decimal(lengthOf(DAYS_OF_MONTH * months, micros), 3);
      }),
      resultType: () => Types.decimal(25, 3),
    },
  ],
};
