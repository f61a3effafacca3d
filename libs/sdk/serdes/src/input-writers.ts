import { CodecError, type Form } from "@moldau/schema-codecs";
import type { Writer } from "./writer";

const WRITERS_MAX = 64;

/**
 * The schemas that the input records of a serde without a schema of its own have named. Stores and repartition topics write a value
 * with one of them if it does not fit the schema that was the latest at the start, as Java's GenericAvroSerde does.
 */
export class InputWriters {
  /** The writers, by schema id. The latest addition is last. */
  private readonly writers = new Map<number | string, Writer>();
  private readonly origins = new WeakMap<object, Writer>();

  add(id: number | string, writer: Writer): void {
    this.writers.set(id, writer);
    if (this.writers.size > WRITERS_MAX) this.writers.delete(this.writers.keys().next().value!);
  }

  /**
   * Notes that a value was read with a schema that was unknown at the start, so that it is written with that schema too. The
   * older schema might accept the value, but round or omit a field.
   */
  noteOrigin(value: unknown, id: number | string): void {
    const writer = this.writers.get(id);
    if (writer && typeof value === "object" && value !== null) this.origins.set(value, writer);
  }

  encode(usual: Writer, value: unknown, form: Form | undefined): Uint8Array {
    try {
      return (this.origins.get(value as object) ?? usual).encode(value, form);
    } catch (error) {
      if (!(error instanceof CodecError)) throw error;
      for (const writer of [...this.writers.values()].reverse()) {
        try {
          return writer.encode(value, form);
        } catch {
          // The error of the first schema is the one to report.
        }
      }
      throw error;
    }
  }
}
