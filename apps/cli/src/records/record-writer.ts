import type { IncomingRecord } from "@moldau/client";
import type { Output } from "@moldau/admin-kit";
import { envelopeOf } from "@moldau/inspect";
import type { RecordFormat } from "./format-record";
import { CHUNK_BYTES, OutputBytes } from "./output-bytes";

/** Returns a function that writes records in a format, in chunks, no faster than the output takes them. */
export function recordWriter(
  output: Output,
  format: RecordFormat,
): (records: readonly IncomingRecord[]) => Promise<void> {
  const out = new OutputBytes();
  return async (records) => {
    for (const record of records) {
      format(record, out);
      if (out.length < CHUNK_BYTES) continue;
      await output.write(out.take());
      if (output.gone.aborted) return;
    }
    if (out.length > 0) await output.write(out.take());
  };
}

/** One JSON object per line. */
export const jsonFormat: RecordFormat = (record, out) => out.text(`${JSON.stringify(envelopeOf(record))}\n`);

/** One YAML document per record. */
export async function yamlFormat(): Promise<RecordFormat> {
  const { stringify } = await import("yaml");
  return (record, out) => out.text(`---\n${stringify(envelopeOf(record))}`);
}
