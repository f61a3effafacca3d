// Decodes Avro's binary encoding. The writer's schema describes the bytes, and the reader's schema the value that is built
// from them. The form selects the representation: JavaScript's own types (`value`), plain JSON (`json`), or the JSON encoding
// of Avro's specification (`avro-json`). A `Budget` of steps limits the work in proportion to the payload's size, and invalid
// data throws a `Mismatch`.
import type { ArraySchema, AvroSchema, EnumSchema, MapSchema, RecordSchema, UnionSchema } from "@moldau/avro";
import { shortestFloat } from "@moldau/rows";
import { ByteReader } from "../bytes";
import type { Form } from "../codec";
import { Mismatch, shortened } from "../codec-error";
import { Budget, requireDepth } from "../limits";
import { asDouble } from "../numbers";
import { type Fields, put } from "../objects";
import { logicalTypeOf } from "./logical-types";
import { branchFor, canRead, converted, recordPlan } from "./resolution";
import { isAmbiguous, needsName, typeName } from "./unions";

/** Reads one Avro payload. `read` builds its value, and `skip` only validates it. */
export class AvroReader extends ByteReader {
  private readonly budget: Budget;

  constructor(
    payload: Uint8Array,
    private readonly form: Form = "value",
  ) {
    super(payload);
    this.budget = new Budget(payload.length);
  }

  requireEnd(): void {
    if (this.at < this.end) throw new Mismatch(`the value ends after ${this.at} of ${this.end} bytes`);
  }

  skip(schema: AvroSchema, depth: number): void {
    this.budget.spend(1);
    requireDepth(depth);
    switch (schema.type) {
      case "string":
        return void this.takeText(this.int());
      case "bytes":
        return void this.take(this.int());
      case "union":
        return this.skip(this.oneOf(schema.branches, "branch"), depth);
      case "array":
        return this.eachItem(() => this.skip(schema.items, depth + 1));
      case "map": {
        const keys = new Set<string>();
        return this.eachItem(() => {
          const key = this.text();
          if (keys.has(key)) throw duplicateKey(key);
          keys.add(key);
          this.skip(schema.values, depth + 1);
        });
      }
      case "record":
      case "error":
        for (const field of schema.fields) {
          try {
            this.skip(field.schema, depth + 1);
          } catch (error) {
            throw Mismatch.under(field.name, error);
          }
        }
        return;
      default:
        this.readBase(schema, schema, depth);
    }
  }

  read(writer: AvroSchema, reader: AvroSchema, depth: number): unknown {
    this.budget.spend(1);
    requireDepth(depth);
    const written = writer.type === "union" ? this.oneOf(writer.branches, "branch") : writer;
    if (reader.type === "union") {
      const branch = reader === writer ? written : branchFor(reader, written);
      const value = this.read(written, branch, depth);
      const isNamed = branch.type !== "null" && this.namesBranch(reader, branch, value);
      if (isNamed) this.budget.spendOnName(typeName(branch));
      return isNamed ? { [typeName(branch)]: value } : value;
    }
    if (reader !== written && !canRead(reader, written)) {
      throw new Mismatch(`the reader's ${typeName(reader)} cannot read the writer's ${typeName(written)}`);
    }
    const base = this.readBase(written as Exclude<AvroSchema, UnionSchema>, reader, depth);
    return this.toOutputForm(reader, reader === written ? base : converted(base, { writer: written, reader }), written);
  }

  /** Whether a union's value is wrapped in the name of its branch, as in `{ "shop.Refund": … }`. */
  private namesBranch(union: UnionSchema, branch: AvroSchema, value: unknown): boolean {
    return this.form === "avro-json" || isAmbiguous(union) || needsName(union, branch, value, this.form);
  }

  /** Converts a base value to this reader's form, and applies the schema's logical type. */
  private toOutputForm(schema: AvroSchema, base: unknown, written: AvroSchema): unknown {
    const { form } = this;
    const logical = form === "avro-json" ? undefined : logicalTypeOf(schema);
    if (logical) return logical.fromBase(base, form);
    if (Buffer.isBuffer(base)) {
      return form === "value" ? Buffer.from(base) : base.toString(form === "json" ? "base64" : "latin1");
    }
    if (schema.type !== "float" && schema.type !== "double") return base;
    const value = asDouble(base as number | bigint);
    if (form === "value") return value;
    if (!Number.isFinite(value)) return String(value);
    return schema.type === "float" && written.type === "float" ? shortestFloat(value) : value;
  }

  /** Reads a value without applying its logical type. */
  private readBase(writer: Exclude<AvroSchema, UnionSchema>, reader: AvroSchema, depth: number): unknown {
    const { bytes } = this;
    switch (writer.type) {
      case "null":
        return null;
      case "boolean": {
        const byte = bytes[this.take(1)]!;
        if (byte > 1) throw new Mismatch("a boolean is neither 0 nor 1");
        return byte === 1;
      }
      case "int":
        return this.int();
      case "long":
        return this.zigzag();
      case "float":
        return bytes.readFloatLE(this.take(4));
      case "double":
        return bytes.readDoubleLE(this.take(8));
      case "string":
      case "bytes":
        return reader.type === "string" ? this.text() : this.view(this.int());
      case "fixed":
        return this.view(Number(writer.size.text));
      case "enum":
        return this.readEnum(writer, reader as EnumSchema);
      case "array": {
        const items: unknown[] = [];
        this.eachItem(() => items.push(this.read(writer.items, (reader as ArraySchema).items, depth + 1)));
        return items;
      }
      case "map": {
        const map: Fields = {};
        this.eachItem(() => {
          const key = this.text();
          if (Object.hasOwn(map, key)) throw duplicateKey(key);
          put(map, key, this.read(writer.values, (reader as MapSchema).values, depth + 1));
        });
        return map;
      }
      case "record":
      case "error":
        return this.readRecord(writer, reader as RecordSchema, depth);
    }
  }

  private readEnum(writer: EnumSchema, reader: EnumSchema): string {
    const symbol = this.oneOf(writer.symbols, "symbol");
    this.budget.spendOnName(symbol);
    if (reader === writer || reader.symbols.includes(symbol)) return symbol;
    if (reader.default === undefined) throw new Mismatch(`the reader's enum has no symbol ${symbol}, and no default`);
    return reader.default;
  }

  private readRecord(writer: RecordSchema, reader: RecordSchema, depth: number): object {
    const { targets, absent } = recordPlan(reader, writer);
    const record = {};
    writer.fields.forEach(({ name, schema }, i) => {
      const target = targets[i];
      this.budget.spendOnName(name);
      try {
        if (target) put(record, target.name, this.read(schema, target.schema, depth + 1));
        else this.skip(schema, depth + 1);
      } catch (error) {
        throw Mismatch.under(name, error);
      }
    });
    for (const [{ name, schema }, bytes] of absent) {
      put(record, name, new AvroReader(bytes, this.form).read(schema, schema, depth + 1));
    }
    return record;
  }

  private text(): string {
    const start = this.takeText(this.int());
    return this.bytes.toString("utf8", start, this.at);
  }

  /** Takes the next `length` bytes, without copying them. */
  private view(length: number): Buffer {
    const start = this.take(length);
    return this.bytes.subarray(start, this.at);
  }

  private oneOf<T>(choices: readonly T[], what: string): T {
    const index = this.int();
    const choice = choices[index];
    if (choice === undefined) throw new Mismatch(`there is no ${what} with index ${index}`);
    return choice;
  }

  /**
   * Reads the items of an array or a map. A negative count is followed by the size of its block. Other readers skip by that
   * size, so it must be true.
   */
  private eachItem(readItem: () => void): void {
    let index = 0;
    for (let count = this.int(); count !== 0; count = this.int()) {
      const blockBytes = count < 0 ? this.int() : undefined;
      const end = blockBytes === undefined ? undefined : this.at + blockBytes;
      try {
        for (let left = Math.abs(count); left > 0; left--, index++) readItem();
      } catch (error) {
        throw Mismatch.under(index, error);
      }
      if (end !== undefined && end !== this.at) throw new Mismatch("a block does not have the size that it states");
    }
  }
}

function duplicateKey(key: string): Mismatch {
  return new Mismatch(`the key ${JSON.stringify(shortened(key, 40))} occurs twice in a map`);
}
