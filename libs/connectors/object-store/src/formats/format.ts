import type { Schema, Value } from "@moldau/connect";
import type { TypeRule } from "@moldau/connectors-kit";

/** Collects the records of one file in memory. */
export interface FileWriter<Row = unknown> {
  /** Checks and converts a value, and changes nothing, so that a bad record leaves no trace. @throws DataError */
  encode(value: Value, schema: Schema | undefined): Row;
  append(row: Row): void;
  /** The memory that the writer holds. */
  readonly memoryBytes: number;
  /** Returns the content of the file. It is called once. */
  finish(): Promise<Uint8Array>;
}

export interface Format {
  /** The extension, with its dot. */
  readonly extension: string;
  /** Whether all records of a file must have the same schema. */
  readonly hasOneSchema: boolean;
  /** How logical types are converted for this format. */
  readonly typeRule: TypeRule;
  /** @throws DataError if the format cannot represent the schema */
  open(schema: Schema | undefined): FileWriter;
}

/** Returns the message for formats that need a schema. */
export function schemaRequired(format: string): string {
  return `${format} files need records with a schema. Use a converter that has schemas, or JsonFormat.`;
}
