// Prints structs as JSON. Most fields of a change event have the same value in consecutive records, so the text between the
// fields that vary is kept. That saves their conversion, and most of the pieces that are copied into the record.
import { fieldOf, type Schema, type StructSchema, type Value } from "@moldau/connect";
import * as check from "../checks";
import { quoted } from "../java-text";
import { type JsonOutput, type Piece, type Write } from "./json-output";

/** Longer text is not worth keeping alive. */
const KEPT_LENGTH_MAX = 256;
/** A field that has varied counts as constant again after this many records. */
const TEMPLATE_RECORDS = 4096;

// A template divides a struct's fields into constant and variable ones, and holds the JSON text of the constant ones.
class Template {
  readonly isVariable: boolean[];
  /** The values of the constant fields. */
  readonly constants: (Value | undefined)[];
  /** The text before each variable field, and at the end the text after the last one. */
  readonly texts: (Piece | undefined)[];
  recordsLeft = 0;

  constructor(
    private readonly names: readonly string[],
    private readonly writers: readonly Write[],
  ) {
    this.isVariable = names.map(() => false);
    this.constants = names.map(() => undefined);
    this.texts = [...names, ""].map(() => undefined);
  }

  /** @throws DataError */
  fit(out: JsonOutput, values: readonly Value[]): void {
    const { isVariable, constants, texts } = this;
    const isNew = this.recordsLeft <= 0;
    const left = isNew ? TEMPLATE_RECORDS : this.recordsLeft;
    // After an error, the next record starts a new template.
    this.recordsLeft = 0;
    let first = 0;
    for (const [index, value] of values.entries()) {
      isVariable[index] = !isKept(value) || (!isNew && (isVariable[index]! || value !== constants[index]));
      constants[index] = isVariable[index] ? undefined : value;
      if (!isVariable[index]) continue;
      texts[index] = out.copyOf(() => this.writeConstants(out, { first, end: index }));
      first = index + 1;
    }
    texts[values.length] = out.copyOf(() => this.writeConstants(out, { first, end: values.length }));
    this.recordsLeft = left;
  }

  inField(index: number, error: unknown): unknown {
    return check.Mismatch.inField(this.names[index]!, error);
  }

  /** Writes the constant fields from `first` up to `end`, and then the label of the field at `end` or the end of the struct. */
  private writeConstants(out: JsonOutput, { first, end }: Record<"first" | "end", number>): void {
    if (first === 0) out.text("{");
    for (let index = first; index < this.names.length; index++) {
      out.text(`${index === 0 ? "" : ","}${quoted(this.names[index]!)}:`);
      if (index === end) return;
      try {
        this.writers[index]!(out, this.constants[index]!);
      } catch (error) {
        throw this.inField(index, error);
      }
    }
    out.text("}");
  }
}

/**
 * Whether a value can be remembered for a comparison with the next record. An object cannot, because it may change, and
 * neither can 0, which equals -0.
 */
function isKept(value: Value): boolean {
  if (typeof value === "string") return value.length <= KEPT_LENGTH_MAX;
  return value === null || (typeof value !== "object" && value !== 0);
}

/** Generated code reads each field at a site of its own, which V8 optimizes. Names enter it only as JSON strings. */
export function structWriter({ fields }: StructSchema, writerOf: (schema: Schema) => Write): Write {
  const writers = fields.map(({ schema }) => writerOf(schema));
  const names = fields.map(({ name }) => name);
  const each = (code: (index: number) => string): string => fields.map((_, index) => code(index)).join("");
  const read = (name: string, key = JSON.stringify(name)) =>
    check.isInherited(name) ? `fieldOf(struct, ${key})` : `struct[${key}] ?? null`;
  const body = `
    const struct = asStruct(value);
    ${each((i) => `const v${i} = ${read(fields[i]!.name)};`)}
    if (template.recordsLeft-- <= 0 ${each((i) => `|| (!isVariable[${i}] && v${i} !== constants[${i}])`)})
      template.fit(out, [${each((i) => `v${i},`)}]);
    let index = 0;
    try {
      ${each((i) => `if (isVariable[${i}]) { index = ${i}; out.piece(texts[${i}]); write${i}(out, v${i}); }`)}
    } catch (error) {
      throw template.inField(index, error);
    }
    out.piece(texts[${fields.length}]);`;
  const code = `
    const { isVariable, constants, texts } = template;
    const [${each((i) => `write${i},`)}] = writers;
    return (out, value) => { ${body} };`;
  const create = new Function("asStruct", "fieldOf", "writers", "template", code);
  return create(check.asStruct, fieldOf, writers, new Template(names, writers)) as Write;
}
