// Prints structs as JSON. Most fields of a change event have the same value in consecutive records, so the text between the
// fields that vary is kept. That saves their conversion, and most of the pieces that the record's text is joined from.
import { fieldOf, type Schema, type StructSchema, type Value } from "@moldau/connect";
import * as check from "../checks";
import { quoted } from "../java-text";

export type Write = (value: Value) => string;

/** Longer text is not worth keeping alive. */
const KEPT_LENGTH_MAX = 256;
/** A field that has varied counts as constant again after this many records. */
const TEMPLATE_RECORDS = 4096;

class Template {
  readonly isVariable: boolean[];
  /** The values of the constant fields. */
  readonly constants: (Value | undefined)[];
  /** The text before each variable field, and at the end the text after the last one. */
  readonly texts: string[];
  recordsLeft = 0;

  constructor(
    private readonly labels: readonly string[],
    private readonly writers: readonly Write[],
  ) {
    this.isVariable = labels.map(() => false);
    this.constants = labels.map(() => undefined);
    this.texts = [...labels, ""];
  }

  /** @throws DataError */
  fit(values: readonly Value[]): void {
    const { isVariable, constants, texts } = this;
    const isNew = this.recordsLeft <= 0;
    const left = isNew ? TEMPLATE_RECORDS : this.recordsLeft;
    // After an error, the next record starts a new template.
    this.recordsLeft = 0;
    let pieces = ["{"];
    for (const [index, value] of values.entries()) {
      isVariable[index] = !isKept(value) || (!isNew && (isVariable[index]! || value !== constants[index]));
      constants[index] = isVariable[index] ? undefined : value;
      pieces.push(this.labels[index]!);
      if (isVariable[index]) {
        // Unlike `+`, `join` gives a flat string, which is copied into each record in one step.
        texts[index] = pieces.join("");
        pieces = [];
      } else pieces.push(this.writers[index]!(value));
    }
    texts[values.length] = [...pieces, "}"].join("");
    this.recordsLeft = left;
  }
}

/** An object may change, and 0 equals -0. */
function isKept(value: Value): boolean {
  if (typeof value === "string") return value.length <= KEPT_LENGTH_MAX;
  return value === null || (typeof value !== "object" && value !== 0);
}

/** Generated code reads each field at a site of its own, which V8 optimizes. Names enter it only as JSON strings. */
export function structWriter({ fields }: StructSchema, writerOf: (schema: Schema) => Write): Write {
  const writers = fields.map(({ name, schema }) => fieldWriter(name, writerOf(schema)));
  const labels = fields.map(({ name }, index) => `${index === 0 ? "" : ","}${quoted(name)}:`);
  const each = (code: (index: number) => string): string => fields.map((_, index) => code(index)).join("");
  const read = (name: string, key = JSON.stringify(name)) =>
    check.isInherited(name) ? `fieldOf(struct, ${key})` : `struct[${key}] ?? null`;
  const body = `
    const struct = asStruct(value);
    ${each((i) => `const v${i} = ${read(fields[i]!.name)};`)}
    if (template.recordsLeft-- <= 0 ${each((i) => `|| (!isVariable[${i}] && v${i} !== constants[${i}])`)})
      template.fit([${each((i) => `v${i},`)}]);
    let text = "";
    ${each((i) => `if (isVariable[${i}]) text += texts[${i}] + writers[${i}](v${i});`)}
    return text + texts[${fields.length}];`;
  const code = `const { isVariable, constants, texts } = template; return (value) => { ${body} };`;
  const create = new Function("asStruct", "fieldOf", "writers", "template", code);
  return create(check.asStruct, fieldOf, writers, new Template(labels, writers)) as Write;
}

/** A field that varies may still repeat its value, as a time does. */
function fieldWriter(name: string, write: Write): Write {
  let previous: Value | undefined;
  let previousText = "";
  return (value) => {
    if (value === previous) return previousText;
    let text: string;
    try {
      text = write(value);
    } catch (error) {
      throw check.Mismatch.inField(name, error);
    }
    if (isKept(value)) {
      previous = value;
      previousText = text;
    }
    return text;
  };
}
