// Random Avro schemas and values. Times stay within the years 1 to 9999, which is the range of Python's datetime.
import {
  arrayOf,
  floating,
  givenOf,
  mapOf,
  narrowInteger,
  type Random,
  readOf,
  type Sample,
  scalar,
  type Trial,
} from "./samples";

interface Type {
  readonly schema: unknown;
  /** Its name as the branch of a union. */
  readonly name: string;
  /** The JSON type of its values. */
  readonly kind: string;
  sample(): Sample;
}

const [FIRST_DAY, LAST_DAY] = [-719_162n, 2_932_896n];
const [INT_MAX, LONG_MAX] = [2n ** 31n - 1n, 2n ** 63n - 1n];

export function avroTrial(random: Random): Trial {
  const types = new AvroTypes(random);
  const { schema, sample } = random.oneIn(10) ? random.pick(types.primitives().slice(1)) : types.record(0);
  return { schema: JSON.stringify(schema), sample };
}

class AvroTypes {
  private names = 0;

  constructor(private readonly random: Random) {}

  primitives(): Type[] {
    const { random } = this;
    const type = (name: string, kind: string, sample: () => Sample) => ({ schema: name, name, kind, sample });
    return [
      type("null", "null", () => scalar(null)),
      type("boolean", "boolean", () => scalar(random.oneIn(2))),
      type("int", "number", () => narrowInteger(random.integer(-INT_MAX - 1n, INT_MAX))),
      type("long", "number", () => narrowInteger(random.integer(-LONG_MAX - 1n, LONG_MAX))),
      type("float", "number", () => floating(random.float())),
      type("double", "number", () => floating(random.double())),
      type("string", "string", () => scalar(random.text())),
      type("bytes", "string", () => scalar(random.bytes())),
    ];
  }

  record(depth: number): Type {
    const name = this.name();
    const fields = ["id", "__proto__", "toString", "string", "a_b", "aB"]
      .filter(() => this.random.below(depth + 3) < 2)
      .map((field) => ({ name: field, type: this.any(depth + 1) }));
    return {
      schema: { type: "record", name, fields: fields.map((field) => ({ ...field, type: field.type.schema })) },
      name,
      kind: "object",
      sample: () => mapOf(fields.map((field) => [scalar(field.name), field.type.sample()])),
    };
  }

  private any(depth: number): Type {
    return this.random.oneIn(4) ? this.union(depth) : this.single(depth);
  }

  private single(depth: number): Type {
    const { random } = this;
    const choice = random.below(depth < 4 ? 12 : 9);
    if (choice < 3) return random.pick(this.primitives());
    if (choice < 6) return this.time();
    if (choice === 6) return this.decimal();
    if (choice === 7) return this.fixed();
    if (choice === 8) {
      const [name, symbols] = [this.name(), ["NaN", "constructor", "A"]];
      return {
        schema: { type: "enum", name, symbols },
        name,
        kind: "string",
        sample: () => scalar(random.pick(symbols)),
      };
    }
    if (choice === 9) return this.record(depth);
    const { schema, sample } = this.any(depth + 1);
    if (choice === 10)
      return {
        schema: { type: "array", items: schema },
        name: "array",
        kind: "array",
        sample: () => arrayOf(random.list(3, sample)),
      };
    return {
      schema: { type: "map", values: schema },
      name: "map",
      kind: "object",
      sample: () =>
        mapOf(
          random.list(3, () => [scalar(random.text()), sample()] as const),
          { asMap: random.oneIn(2) },
        ),
    };
  }

  private union(depth: number): Type {
    const { random } = this;
    const candidates = [this.single(depth), ...random.list(3, () => this.single(depth))];
    if (random.oneIn(2)) candidates.unshift(this.primitives()[0]!);
    const branches = [...new Map(candidates.map((each) => [each.name, each])).values()];
    const isAmbiguous = new Set(branches.map(({ kind }) => kind)).size < branches.length;
    const sample = (): Sample => {
      const { name, sample: own } = random.pick(branches);
      const inner = own();
      const named = (value: unknown) => (isAmbiguous && name !== "null" ? { [name]: value } : value);
      return {
        value: named(inner.value),
        given: named(givenOf(inner)),
        python: `("${name}",${inner.python})`,
        pythonRead: readOf(inner),
      };
    };
    return { schema: branches.map(({ schema }) => schema), name: "union", kind: "union", sample };
  }

  private decimal(): Type {
    const { random } = this;
    const precision = 1 + random.below(50);
    const scale = random.below(precision + 1);
    const base = random.oneIn(2)
      ? { type: "bytes" }
      : { type: "fixed", name: this.name(), size: Math.ceil((precision * Math.log2(10) + 1) / 8) };
    const sample = () => {
      const unscaled = random.integer(1n - 10n ** BigInt(precision), 10n ** BigInt(precision) - 1n);
      const digits = String(unscaled)
        .replace("-", "")
        .padStart(scale + 1, "0");
      const text =
        (unscaled < 0n ? "-" : "") + (scale === 0 ? digits : `${digits.slice(0, -scale)}.${digits.slice(-scale)}`);
      return { value: text, python: `Decimal("${text}")` };
    };
    return {
      schema: { ...base, logicalType: "decimal", precision, scale },
      name: base.name ?? "bytes",
      kind: "string",
      sample,
    };
  }

  private fixed(): Type {
    const { random } = this;
    const name = this.name();
    const type = (size: number, logicalType: string | undefined, sample: () => Sample): Type => ({
      schema: { type: "fixed", name, size, logicalType },
      name,
      kind: logicalType === "duration" ? "object" : "string",
      sample,
    });
    const uuid = () => {
      const hex = random.bytes(16).toString("hex");
      const value = hex.replace(/(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-");
      return { value, python: `UUID("${value}")` };
    };
    const duration = () => {
      // fastavro makes a timedelta, with 30 days for a month.
      const [months, days, milliseconds] = [33_000_000n, 29n, 86_399_999n].map((max) =>
        Number(random.integer(0n, max)),
      );
      return {
        value: { months, days, milliseconds },
        python: `timedelta(days=${months}*30+${days},milliseconds=${milliseconds})`,
      };
    };
    // fastavro rejects a schema with the size 0.
    const size = 1 + random.below(4);
    return random.pick([
      type(16, "uuid", uuid),
      type(12, "duration", duration),
      type(size, undefined, () => scalar(random.bytes(size))),
    ]);
  }

  private time(): Type {
    const { random } = this;
    const timestamps = ["timestamp", "local-timestamp"].flatMap((each) =>
      ["millis", "micros", "nanos"].map((unit) => `${each}-${unit}`),
    );
    const logicalType = random.pick(["date", "time-millis", "time-micros", ...timestamps]);
    const type = logicalType === "date" || logicalType === "time-millis" ? "int" : "long";
    const digits = logicalType.endsWith("nanos") ? 9 : logicalType.endsWith("micros") ? 6 : 3;
    const perSecond = 10n ** BigInt(digits);
    const perDay = 86_400n * perSecond;
    const [min, max] = digits === 9 ? [-LONG_MAX - 1n, LONG_MAX] : [FIRST_DAY * perDay, (LAST_DAY + 1n) * perDay - 1n];
    const sample = (): Sample => {
      const units = random.integer(min, max);
      const fraction = (units - FIRST_DAY * perDay) % perSecond;
      const seconds = new Date(Number((units - fraction) / perSecond) * 1000).toISOString().slice(0, 19);
      const text = `${seconds}.${String(fraction).padStart(digits, "0")}`;
      if (logicalType === "date") {
        return {
          value: text.slice(0, 10),
          given: random.oneIn(2) ? new Date(text.slice(0, 10)) : undefined,
          python: `date.fromisoformat("${text.slice(0, 10)}")`,
        };
      }
      if (logicalType.startsWith("time-"))
        return { value: text.slice(11), python: `time.fromisoformat("${text.slice(11)}")` };
      const isLocal = logicalType.startsWith("local");
      return {
        value: isLocal ? text : digits === 3 ? new Date(`${text}Z`) : `${text}Z`,
        // fastavro has no type for nanoseconds.
        python: digits === 9 ? String(units) : `datetime.fromisoformat("${text}${isLocal ? "" : "+00:00"}")`,
      };
    };
    return { schema: { type, logicalType }, name: type, kind: "string", sample };
  }

  private name(): string {
    return `shop.T${this.names++}`;
  }
}
