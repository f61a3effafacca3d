import type { IncomingRecord } from "@moldau/client";
import type { Output } from "@moldau/admin-kit";
import type { RecordFormat } from "./format-record";
import { envelopeOf } from "@moldau/inspect";

/** Output is collected into chunks of this size: few system calls, little memory. */
const chunkBytes = 256 << 10;

/** Writes records in a format, in chunks, no faster than the output takes them. */
export async function writeRecords(
  output: Output,
  records: readonly IncomingRecord[],
  format: RecordFormat,
): Promise<void> {
  let pieces: Uint8Array[] = [];
  let held = 0;
  let counted = 0;
  for (const record of records) {
    format(record, pieces);
    for (; counted < pieces.length; counted++) held += pieces[counted]!.length;
    if (held < chunkBytes) continue;
    await output.write(Buffer.concat(pieces));
    if (output.gone.aborted) return;
    [pieces, held, counted] = [[], 0, 0];
  }
  if (held > 0) await output.write(Buffer.concat(pieces));
}

/** One JSON object per line. */
export const jsonFormat: RecordFormat = (record, out) => {
  out.push(Buffer.from(`${JSON.stringify(envelopeOf(record))}\n`));
};

/** One YAML document per record. */
export async function yamlFormat(): Promise<RecordFormat> {
  const { stringify } = await import("yaml");
  return (record, out) => out.push(Buffer.from(`---\n${stringify(envelopeOf(record))}`));
}
