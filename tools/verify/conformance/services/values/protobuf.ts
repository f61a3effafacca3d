// Random .proto files and messages. Nested messages are declared between maps, whose entry messages count in a record's message index.
import {
  arrayOf,
  floating,
  givenOf,
  mapOf,
  narrowInteger,
  type Random,
  type Sample,
  scalar,
  type Trial,
} from "./samples";

interface Type {
  readonly name: string;
  /** What a proto3 field without presence has when it is not set. */
  readonly zero?: unknown;
  sample(): Sample;
}

interface Member {
  readonly text: string;
  /** Its property in a message of @bufbuild/protobuf. */
  readonly property: string;
  readonly unset?: unknown;
  readonly isRequired?: boolean;
  sample(): Sample & { readonly field: string };
}

const imports = ["timestamp", "duration", "struct", "wrappers"].map(
  (name) => `import "google/protobuf/${name}.proto";`,
);

export function protobufTrial(random: Random, index: number): Trial {
  const syntax = random.oneIn(3) ? "proto2" : "proto3";
  const file = new ProtoFile(random, syntax, `p${index}`);
  const texts = [0, 1].map(() => file.message(`p${index}`, 0).text);
  const { name, sample } = random.pick(file.messages);
  const header = [
    `syntax = "${syntax}";`,
    `package p${index};`,
    ...imports,
    "enum Size { S = 0; L = 1; LEAST = -2147483648; }",
  ];
  return { schema: [...header, ...texts].join("\n"), message: name.slice(1), sample };
}

class ProtoFile {
  readonly messages: Type[] = [];
  private count = 0;

  constructor(
    private readonly random: Random,
    private readonly syntax: string,
    private readonly packageName: string,
  ) {}

  message(scope: string, depth: number): { text: string } {
    const { random } = this;
    const name = `M${this.count++}`;
    const $typeName = `${scope}.${name}`;
    const members: Member[] = [];
    const lines = [0, 1, ...random.list(5, () => 0)].map(() => {
      if (depth < 2 && random.oneIn(4)) return this.message($typeName, depth + 1).text;
      members.push(this.member());
      return members.at(-1)!.text;
    });
    const sample = (): Sample => {
      const value: Record<string, unknown> = { $typeName };
      const given: Record<string, unknown> = {};
      const python = [];
      for (const { property, unset, isRequired, sample: own } of members) {
        if (unset !== undefined) value[property] = unset;
        if (!isRequired && random.oneIn(5)) continue;
        const content = own();
        value[property] = content.value;
        given[random.oneIn(2) ? property : property.replace("F", "_f")] = givenOf(content);
        python.push(`"${content.field}":${content.python}`);
      }
      return { value, given, python: `{${python.join()}}` };
    };
    this.messages.push({ name: `.${$typeName}`, sample });
    return { text: `message ${name} {\n${lines.join("\n")}\n}` };
  }

  private member(): Member {
    const { random } = this;
    const first = this.field();
    const { type, field, property, assignment } = first;
    const member = (label: string, sample: () => Sample, more: Partial<Member> = {}): Member => ({
      text: `${label} ${assignment}`,
      property,
      sample: () => ({ ...sample(), field }),
      ...more,
    });
    const choice = random.below(8);
    if (choice === 0) return member(`repeated ${type.name}`, () => arrayOf(random.list(3, type.sample)), { unset: [] });
    if (choice <= 2) {
      const key = random.pick(this.scalars().filter(({ name }) => !/float|double|bytes/.test(name)));
      const sample = () =>
        mapOf(
          random.list(3, () => [key.sample(), type.sample()] as const),
          { asMap: random.oneIn(2) },
        );
      return member(`map<${key.name}, ${type.name}>`, sample, { unset: {} });
    }
    if (choice === 3) {
      const cases = [first, this.field()];
      return {
        text: `oneof one_f${this.count} { ${cases.map((each) => `${each.type.name} ${each.assignment}`).join(" ")} }`,
        property: `oneF${this.count++}`,
        unset: { case: undefined },
        sample() {
          const chosen = random.pick(cases);
          const content = chosen.type.sample();
          const [value, given] = [content.value, givenOf(content)].map((each) => ({
            case: chosen.property,
            value: each,
          }));
          return { value, given, python: content.python, field: chosen.field };
        },
      };
    }
    if (choice === 4 && random.oneIn(2)) {
      const inner = random.pick(this.scalars().filter(({ name }) => !/^s?fixed|^sint/.test(name)));
      const wrapper = inner.name.replace(/^u?./, (start) => start.toUpperCase());
      return member(`optional google.protobuf.${wrapper}Value`, () => {
        const content = inner.sample();
        return { value: content.value, python: `{"value":${content.python}}` };
      });
    }
    if (this.syntax === "proto2" && choice === 5)
      return member(`required ${type.name}`, type.sample, { isRequired: true });
    if (this.syntax === "proto2" || choice === 5) return member(`optional ${type.name}`, type.sample);
    return member(type.name, type.sample, { unset: type.zero });
  }

  private field() {
    const id = ++this.count;
    const number = this.random.pick([id, id + 2047, 2 ** 29 - id]);
    return { type: this.type(), field: `my_f${id}`, property: `myF${id}`, assignment: `my_f${id} = ${number};` };
  }

  private type(): Type {
    const { random } = this;
    const choice = random.below(10);
    if (choice === 0 && this.messages.length > 0) return random.pick(this.messages);
    if (choice === 1) {
      const numbers = [0n, 1n, -(2n ** 31n), ...(this.syntax === "proto3" ? [77n] : [])];
      return { name: `.${this.packageName}.Size`, zero: 0, sample: () => narrowInteger(random.pick(numbers)) };
    }
    if (choice === 2) return this.time(random.pick(["Timestamp", "Duration"]));
    if (choice === 3 && random.oneIn(2)) return { name: "google.protobuf.Struct", sample: () => this.struct(0) };
    return random.pick(this.scalars());
  }

  private time(name: string): Type {
    const { random } = this;
    const $typeName = `google.protobuf.${name}`;
    const sample = (): Sample => {
      const isDuration = name === "Duration";
      const seconds = isDuration
        ? random.integer(-315_576_000_000n, 315_576_000_000n)
        : random.integer(-62_135_596_800n, 253_402_300_799n);
      const isDate = !isDuration && random.oneIn(2);
      const fraction = isDate ? random.below(1000) * 1e6 : Number(random.integer(0n, 999_999_999n));
      const nanos = isDuration && seconds < 0n ? 0 - fraction : fraction;
      return {
        value: { $typeName, seconds, nanos },
        given: isDate ? new Date(Number(seconds) * 1000 + nanos / 1e6) : { seconds, nanos },
        python: `{"seconds":${seconds},"nanos":${nanos}}`,
      };
    };
    return { name: $typeName, sample };
  }

  private struct(depth: number): Sample {
    const { random } = this;
    const item = (): Sample => {
      const choice = random.below(depth < 2 ? 5 : 3);
      if (choice === 0) return scalar(random.pick([null, true, random.text()]));
      if (choice <= 2) return floating([random.double()].find(Number.isFinite) ?? 0.5);
      return choice === 3 ? this.struct(depth + 1) : arrayOf(random.list(2, () => scalar(random.text())));
    };
    const sample = mapOf(random.list(3, () => [scalar(random.text()), item()] as const));
    return depth === 0 ? { ...sample, python: `struct(${sample.python})` } : sample;
  }

  private scalars(): Type[] {
    const { random } = this;
    const integers = ["int", "sint", "sfixed", "uint", "fixed"].flatMap((prefix, i) =>
      [32n, 64n].map((bits): Type => {
        const min = i < 3 ? -(2n ** (bits - 1n)) : 0n;
        const sample = () => (bits === 32n ? narrowInteger : scalar)(random.integer(min, min + 2n ** bits - 1n));
        return { name: `${prefix}${bits}`, zero: bits === 32n ? 0 : 0n, sample };
      }),
    );
    return [
      ...integers,
      { name: "float", zero: 0, sample: () => floating(random.float()) },
      { name: "double", zero: 0, sample: () => floating(random.double()) },
      { name: "bool", zero: false, sample: () => scalar(random.oneIn(2)) },
      { name: "string", zero: "", sample: () => scalar(random.text()) },
      { name: "bytes", zero: new Uint8Array(), sample: () => scalar(random.bytes()) },
    ];
  }
}
