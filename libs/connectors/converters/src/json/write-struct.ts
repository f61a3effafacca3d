/**
 * Prints structs as JSON. Most fields of a change event have the same value in consecutive records, so a *template* caches
 * their JSON text, and only the variable fields are converted for each record. If only `id` varies in
 * {"db":"shop","id":7,"op":"c"}, the template has the texts `{"db":"shop","id":` and `,"op":"c"}`. When a constant field gets
 * another value, the template is rebuilt with that field as a variable one.
 */
import { fieldOf, type Schema, type StructSchema, type Value } from "@moldau/connect";
import * as check from "../checks";
import { quoted } from "../java-text";
import { type JsonOutput, type Piece, type Write } from "./json-output";

/** A longer string is always variable, so that a template holds little memory. */
const CONSTANT_LENGTH_MAX = 256;
/** After this many records, a template starts over, and the fields that have varied can become constant again. */
const TEMPLATE_RECORDS = 4096;

/** Divides a struct's fields into constant and variable ones, and holds the JSON text of the constant ones. */
class Template {
  readonly isVariable: boolean[];
  /** The values of the constant fields. */
  readonly constants: (Value | undefined)[];
  /** The text before each variable field, and at the end the text after the last one. */
  readonly texts: (Piece | undefined)[];
  /** The number of records until the template starts over. */
  recordsLeft = 0;

  constructor(
    private readonly names: readonly string[],
    private readonly writers: readonly Write[],
  ) {
    this.isVariable = names.map(() => false);
    this.constants = names.map(() => undefined);
    this.texts = [...names, ""].map(() => undefined);
  }

  /**
   * Divides the fields again with the values of one record, and caches the text of the constant ones.
   * @throws DataError
   */
  rebuild(out: JsonOutput, values: readonly Value[]): void {
    const { isVariable, constants, texts } = this;
    const startsOver = this.recordsLeft <= 0;
    const recordsLeft = startsOver ? TEMPLATE_RECORDS : this.recordsLeft;
    // After an error, the next record starts a new template.
    this.recordsLeft = 0;
    let first = 0;
    for (const [index, value] of values.entries()) {
      const hasVaried = !startsOver && (isVariable[index]! || value !== constants[index]);
      isVariable[index] = hasVaried || !canBeConstant(value);
      constants[index] = isVariable[index] ? undefined : value;
      if (!isVariable[index]) continue;
      texts[index] = out.copyOf(() => this.writeConstants(out, { first, end: index }));
      first = index + 1;
    }
    texts[values.length] = out.copyOf(() => this.writeConstants(out, { first, end: values.length }));
    this.recordsLeft = recordsLeft;
  }

  /** Adds the field's name to the error of a value that does not match its schema. */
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
function canBeConstant(value: Value): boolean {
  if (typeof value === "string") return value.length <= CONSTANT_LENGTH_MAX;
  return value === null || (typeof value !== "object" && value !== 0);
}

/**
 * Returns the writer of a struct schema. It is generated code, so that each field has its own property access, which V8 optimizes.
 * Field names enter the code only as JSON strings. For a struct with the one field `id`, the writer is, without its error handling:
 *
 *     const struct = asStruct(value);
 *     const v0 = struct["id"] ?? null;
 *     if (template.recordsLeft-- <= 0 || (!isVariable[0] && v0 !== constants[0])) template.rebuild(out, [v0]);
 *     if (isVariable[0]) { out.piece(texts[0]); write0(out, v0); }
 *     out.piece(texts[1]);
 */
export function structWriter({ fields }: StructSchema, writerOf: (schema: Schema) => Write): Write {
  const writers = fields.map(({ schema }) => writerOf(schema));
  const names = fields.map(({ name }) => name);
  const perField = (code: (index: number) => string): string => fields.map((_, index) => code(index)).join("");
  // A name such as "constructor" would find a property of the prototype, so `fieldOf` reads it.
  const read = (name: string, key = JSON.stringify(name)) =>
    check.isInherited(name) ? `fieldOf(struct, ${key})` : `struct[${key}] ?? null`;
  const body = `
    const struct = asStruct(value);
    ${perField((i) => `const v${i} = ${read(fields[i]!.name)};`)}
    if (template.recordsLeft-- <= 0 ${perField((i) => `|| (!isVariable[${i}] && v${i} !== constants[${i}])`)})
      template.rebuild(out, [${perField((i) => `v${i},`)}]);
    let index = 0;
    try {
      ${perField((i) => `if (isVariable[${i}]) { index = ${i}; out.piece(texts[${i}]); write${i}(out, v${i}); }`)}
    } catch (error) {
      throw template.inField(index, error);
    }
    out.piece(texts[${fields.length}]);`;
  const code = `
    const { isVariable, constants, texts } = template;
    const [${perField((i) => `write${i},`)}] = writers;
    return (out, value) => { ${body} };`;
  const create = new Function("asStruct", "fieldOf", "writers", "template", code);
  return create(check.asStruct, fieldOf, writers, new Template(names, writers)) as Write;
}
