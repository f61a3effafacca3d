// Random JSON Schemas of five drafts, with values that often fit them. Both sides must reach the same verdict.
// Python reads a schema's fractions as binary floats, so bounds here are multiples of 1/4 and divisors are integers.
import { ExactNumber } from "@moldau/serdes";
import { arrayOf, mapOf, narrowInteger, type Random, type Sample, scalar, type Trial } from "./samples";

interface Type {
  readonly schema: object;
  sample(): Sample;
}

const drafts = new Map([
  [4, "http://json-schema.org/draft-04/schema#"],
  [6, "http://json-schema.org/draft-06/schema#"],
  [7, "http://json-schema.org/draft-07/schema#"],
  [2019, "https://json-schema.org/draft/2019-09/schema"],
  [2020, "https://json-schema.org/draft/2020-12/schema"],
]);

const patterns = [
  "^.{1,2048}$",
  "^([a-z]{1,63}[.]){1,127}[a-z]+$",
  "^(?!null)",
  "(.)\\1",
  "^(?=.*[0-9])(?=.*[a-z])",
  "(?<![0-9])[a-z]{2,}?",
  "^[^0-9]*$",
];

export function jsonTrial(random: Random): Trial {
  const draft = random.pick([...drafts.keys()]);
  const types = new JsonTypes(random, draft);
  const { schema, sample } = types.object(0);
  return { schema: JSON.stringify({ $schema: drafts.get(draft), ...schema, definitions: types.definitions }), sample };
}

class JsonTypes {
  readonly definitions: Record<string, object> = {};

  constructor(
    private readonly random: Random,
    private readonly draft: number,
  ) {}

  object(depth: number): Type {
    const { random, draft } = this;
    const members = ["id", "__proto__", "constructor", "a/b", "1"]
      .filter(() => random.oneIn(2))
      .map((name) => [name, this.any(depth + 1)] as const);
    const names = members.map(([name]) => name);
    const schema = {
      type: "object",
      properties: Object.fromEntries(members.map(([name, type]) => [name, type.schema])),
      ...this.some(
        names.length > 0 && { required: [random.pick(names)] },
        {
          [draft > 7 && random.oneIn(2) ? "unevaluatedProperties" : "additionalProperties"]: random.pick([
            false,
            { type: "string" },
          ]),
        },
        { patternProperties: { "^[0-9]": { type: ["number", "string", "object"] } } },
        { maxProperties: 4 },
        { [draft > 7 ? "dependentRequired" : "dependencies"]: { id: ["constructor"] } },
        draft > 4 && { propertyNames: { maxLength: 12 } },
      ),
    };
    const sample = () =>
      mapOf([
        ...members.filter(() => !random.oneIn(8)).map(([name, type]) => [scalar(name), type.sample()] as const),
        ...(random.oneIn(4) ? [[scalar(random.text()), this.leaf()] as const] : []),
      ]);
    return { schema, sample };
  }

  private any(depth: number): Type {
    const { schema, sample } = this.typed(depth);
    return { schema, sample: () => (this.random.oneIn(15) ? this.leaf() : sample()) };
  }

  private typed(depth: number): Type {
    const { random, draft } = this;
    const choice = random.below(depth < 3 ? 11 : 6);
    if (choice < 3) {
      const bound = random.pick([0, 0.25, -1, 2 ** 53, 2 ** 31]);
      const exclusive = draft === 4 ? { maximum: bound, exclusiveMaximum: true } : { exclusiveMaximum: bound };
      const type = random.pick(["number", "number", "integer", ["integer", "null"]]);
      const limits = this.some({ minimum: -bound }, exclusive, { multipleOf: random.pick([1, 2, 3]) });
      return { schema: { type, ...limits }, sample: () => this.number(type !== "number" && !random.oneIn(5)) };
    }
    if (choice < 5) {
      const limits = this.some(
        { minLength: 2 },
        { maxLength: 7 },
        ...[0, 1].map(() => ({ pattern: random.pick(patterns) })),
      );
      return { schema: { type: "string", ...limits }, sample: () => this.text() };
    }
    if (choice === 5) {
      const values = [null, true, 1, 0.25, "1", [1], { a: [false] }];
      const sample = () => [random.pick(values)].map((value) => ({ value, python: JSON.stringify(value) }))[0]!;
      return {
        schema:
          draft > 4 && random.oneIn(4) ? { const: 1 } : { enum: values.filter((_, i) => i === 0 || !random.oneIn(4)) },
        sample,
      };
    }
    if (choice === 6) return this.object(depth);
    const [first, second] = [this.any(depth + 1), this.any(depth + 1)];
    if (choice === 7) {
      const tuple =
        draft === 2020
          ? { prefixItems: [first.schema], items: second.schema }
          : { items: [first.schema], additionalItems: second.schema };
      const isTuple = random.oneIn(2);
      const limits = this.some({ uniqueItems: true }, { minItems: 1 }, draft > 4 && { contains: first.schema });
      const sample = () => arrayOf(random.list(3, (i) => (isTuple && i > 0 ? second : first).sample()));
      return { schema: { type: "array", ...(isTuple ? tuple : { items: first.schema }), ...limits }, sample };
    }
    if (choice === 8) {
      const name = `d${Object.keys(this.definitions).length}`;
      this.definitions[name] = first.schema;
      return {
        schema: {
          $ref: `#/definitions/${name}`,
          ...this.some({ type: "object" }, { nullable: true, type: undefined }),
        },
        sample: first.sample,
      };
    }
    const both = [first.schema, second.schema];
    const schema = random.pick([
      { anyOf: both },
      { oneOf: both },
      { allOf: [first.schema, { not: second.schema }] },
      { if: both[0], else: both[1] },
    ]);
    return { schema, sample: () => random.pick([first, second]).sample() };
  }

  private leaf(): Sample {
    const { random } = this;
    if (random.oneIn(3))
      return [random.pick([null, true, false])].map((value) => ({ value, python: String(value) }))[0]!;
    return random.oneIn(2) ? this.text() : this.number(false);
  }

  private text(): Sample {
    return scalar(this.random.oneIn(8) ? this.random.pick(["tea.example", "\ud800", "a\udfffb"]) : this.random.text());
  }

  private number(isWhole: boolean): Sample {
    const { random } = this;
    const whole = random.integer(-(10n ** 40n), 10n ** 40n);
    if (isWhole || random.oneIn(4)) return narrowInteger(whole);
    const double = random.double();
    if (random.oneIn(2) && Math.abs(double) < 2 ** 53 && double !== 0) return { value: double, python: String(double) };
    // The last digit is beyond the precision of a double.
    const text = `${whole}.${String(random.pick([0, 25, random.uint32()])).padEnd(20, "0")}1`;
    return whole === 0n ? narrowInteger(whole) : { value: new ExactNumber(text), python: text };
  }

  /** A random selection of keywords. */
  private some(...groups: (object | false)[]): object {
    return Object.assign({}, ...groups.filter(() => this.random.oneIn(5))) as object;
  }
}
