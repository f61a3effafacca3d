import { HttpError } from "@moldau/services-kit";

/** The longest string of Kafka's protocol. */
const TEXT_BYTES_MAX = 32_767;

/** A query or a body that has not been checked. `T` says which names it may have; each method throws 400 for a wrong value. */
export class Given<T> {
  private readonly values: Partial<Record<keyof T, unknown>>;

  constructor(values: unknown) {
    if (typeof values !== "object" || values === null) throw new HttpError(400, "a JSON object is needed");
    this.values = values;
  }

  has(name: keyof T): boolean {
    return this.values[name] !== undefined;
  }

  isNull(name: keyof T): boolean {
    return this.values[name] === null;
  }

  flag(name: keyof T): boolean {
    return this.values[name] === "true";
  }

  text(name: keyof T, absent?: string): string {
    const value = this.values[name] ?? absent;
    if (typeof value === "string" && Buffer.byteLength(value) <= TEXT_BYTES_MAX) return value;
    throw wrong(name, `a text of at most ${TEXT_BYTES_MAX} bytes`);
  }

  oneOf<const Word extends string>(name: keyof T, words: readonly Word[], absent?: Word): Word {
    const word = words.find((each) => each === (this.values[name] ?? absent));
    if (word === undefined) throw wrong(name, `one of ${words.join(", ")}`);
    return word;
  }

  number(name: keyof T): number {
    const value = this.values[name];
    const number = typeof value === "string" && value.trim() !== "" ? Number(value) : value;
    if (typeof number === "number" && Number.isFinite(number)) return number;
    throw wrong(name, "a number");
  }

  whole(
    name: keyof T,
    { min = 0, max = Number.MAX_SAFE_INTEGER, absent }: { min?: number; max?: number; absent?: number } = {},
  ): number {
    if (absent !== undefined && !this.has(name)) return absent;
    const number = this.number(name);
    if (Number.isInteger(number) && number >= min && number <= max) return number;
    throw wrong(name, `a whole number from ${min} to ${max}`);
  }

  object<Name extends keyof T>(name: Name): Given<T[Name]> {
    return new Given(this.values[name]);
  }

  list<Item>(name: keyof T): Given<Item>[] {
    const value = this.values[name];
    if (!Array.isArray(value)) throw wrong(name, "a list");
    return value.map((item) => new Given(item));
  }
}

function wrong(name: PropertyKey, wanted: string): HttpError {
  return new HttpError(400, `${String(name)} must be ${wanted}`);
}
