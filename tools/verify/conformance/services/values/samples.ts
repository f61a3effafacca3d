// What the generators of all three formats share: seeded choices, extreme scalars, and Python literals.
import { FrameRandom } from "../../../fuzz/random";

/** One value. The generator states it for each side, so no codec defines what is expected. */
export interface Sample {
  /** As `moldau/serdes` returns it. */
  readonly value: unknown;
  /** Another accepted way to give the value to our serializer, such as a `Map`. */
  readonly given?: unknown;
  /** A Python expression; for JSON Schema, the JSON text. */
  readonly python: string;
  /** What Python's deserializer returns, if that differs. */
  readonly pythonRead?: string;
}

export interface Trial {
  readonly schema: string;
  /** The full name of a Protobuf message. */
  readonly message?: string;
  sample(): Sample;
}

const characters = [...'aZ09 _-."\\/\0\t\x7f\x80éß€\ufeff\ufffd\uffff😀\u{10ffff}'];
const words = [
  "",
  "__proto__",
  "constructor",
  "NaN",
  "null",
  "1",
  "007",
  "1.50",
  "AAAA",
  "2030-01-31",
  "9007199254740993",
];
const doubles = [
  0,
  -0,
  0.1,
  1 / 3,
  1e21,
  1e-7,
  2 ** 53,
  2 ** 63,
  Number.MAX_VALUE,
  Number.MIN_VALUE,
  NaN,
  Infinity,
  -Infinity,
];
const floats = [0, -0, 0.1, 2 ** 24, 2 ** 31, 1e20, 3.4028234663852886e38, 2 ** -149, NaN, Infinity, -Infinity];

export class Random extends FrameRandom {
  list<T>(lengthMax: number, item: (index: number) => T): T[] {
    return Array.from({ length: this.below(lengthMax + 1) }, (_, i) => item(i));
  }

  /** Mostly the limits of the range, and the neighbours of powers of two. */
  integer(min: bigint, max: bigint): bigint {
    const edge = this.pick([min, max, 0n, 2n ** 53n, 2n ** BigInt(this.below(65))]) * this.pick([1n, 1n, -1n]);
    const near = edge + BigInt(this.below(3) - 1);
    if (near >= min && near <= max && !this.oneIn(3)) return near;
    return min + (BigInt(`0x${this.bytes(24).toString("hex")}`) % (max - min + 1n));
  }

  double(): number {
    return this.oneIn(2) ? this.pick(doubles) : this.bytes(8).readDoubleLE();
  }

  float(): number {
    return this.oneIn(2) ? Math.fround(this.pick(floats)) : this.bytes(4).readFloatLE();
  }

  text(): string {
    return this.oneIn(4) ? this.pick(words) : this.list(this.oneIn(20) ? 200 : 8, () => this.pick(characters)).join("");
  }

  bytes(length = this.below(12)): Buffer {
    return Buffer.from(Array.from({ length }, () => this.below(256)));
  }
}

/** A scalar that both languages have. */
export function scalar(value: null | boolean | bigint | string | Buffer): Sample {
  if (value === null || typeof value === "boolean")
    return { value, python: value === null ? "None" : value ? "True" : "False" };
  if (Buffer.isBuffer(value)) return { value, python: `bytes.fromhex("${value.toString("hex")}")` };
  return { value, python: typeof value === "string" ? JSON.stringify(value) : String(value) };
}

/** A `number` where that is exact. */
export function narrowInteger(value: bigint): Sample {
  return { value: Number.isSafeInteger(Number(value)) ? Number(value) : value, python: String(value) };
}

/** A NaN from random bits has a payload, which the Python literal would not have. */
export function floating(value: number): Sample {
  return { value: Number.isNaN(value) ? NaN : value, python: `float("${Object.is(value, -0) ? "-0" : value}")` };
}

export const givenOf = ({ given, value }: Sample): unknown => given ?? value;
export const readOf = ({ pythonRead, python }: Sample): string => pythonRead ?? python;

export function arrayOf(items: readonly Sample[]): Sample {
  return {
    value: items.map(({ value }) => value),
    given: items.map(givenOf),
    python: `[${items.map(({ python }) => python).join()}]`,
    pythonRead: `[${items.map(readOf).join()}]`,
  };
}

/** Of equal keys the last counts. */
export function mapOf(all: readonly (readonly [Sample, Sample])[], { asMap = false } = {}): Sample {
  const entries = [...new Map(all.map((entry) => [entry[0].value, entry])).values()];
  const given = entries.map(([key, item]) => [key.value, givenOf(item)] as const);
  return {
    value: Object.fromEntries(entries.map(([key, item]) => [key.value, item.value])),
    given: asMap ? new Map(given) : Object.fromEntries(given),
    python: `{${entries.map(([key, item]) => `${key.python}:${item.python}`).join()}}`,
    pythonRead: `{${entries.map(([key, item]) => `${key.python}:${readOf(item)}`).join()}}`,
  };
}
