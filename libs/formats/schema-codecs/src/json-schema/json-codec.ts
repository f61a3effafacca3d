import { isUtf8 } from "node:buffer";
import { bufferOf } from "../bytes";
import type { Codec, SchemaSource } from "../codec";
import { blaming, CodecError } from "../codec-error";
import { parseJson, printJson } from "../exact-json";
import { Validator } from "./validator";

/** Validates what it writes. Like Confluent's deserializers it does not validate what it reads; `check` does. */
export class JsonCodec implements Codec {
  readonly name: string | undefined;
  /** Created at its first use. A failure is kept too, since it can take as long as a success. */
  private validator: Validator | CodecError | undefined;

  constructor(private readonly source: SchemaSource) {
    const { title } = JSON.parse(source.schema.replace(/^\uFEFF/, "")) as { title?: unknown };
    this.name = typeof title === "string" ? title : undefined;
  }

  encode(value: unknown): Uint8Array {
    const payload = Buffer.from(blaming("data", () => printJson(value)));
    this.check(payload);
    return payload;
  }

  decode(payload: Uint8Array): unknown {
    if (!isUtf8(payload)) throw new CodecError("data", "not JSON: the text is not UTF-8");
    try {
      return parseJson(bufferOf(payload).toString());
    } catch (error) {
      throw new CodecError("data", `not JSON: ${(error as Error).message}`);
    }
  }

  check(payload: Uint8Array): void {
    const validator = (this.validator ??= this.compile());
    if (validator instanceof CodecError) throw validator;
    const problem = blaming("data", () => validator.problemOf(this.decode(payload), payload.length));
    if (problem !== undefined) throw new CodecError("data", problem);
  }

  private compile(): Validator | CodecError {
    try {
      return blaming("schema", () => new Validator(this.source));
    } catch (error) {
      return error as CodecError;
    }
  }
}
