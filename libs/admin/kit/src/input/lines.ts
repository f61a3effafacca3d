import { CliError } from "../errors";

/** Kafka's socket.request.max.bytes: no broker accepts larger records, so longer lines are not buffered. */
export const lineBytesMax = 104_857_600;

/**
 * Splits the input at delimiters, byte for byte; the last piece may lack its delimiter, and an empty rest is dropped. Pieces are
 * views of the chunks where possible. Memory: one chunk and one piece. If the input was interrupted, an incomplete last piece is
 * dropped: half a line is not a record.
 */
export async function* splitLines(...given: Parameters<typeof splitChunks>): AsyncGenerator<Uint8Array> {
  for await (const lines of splitChunks(...given)) yield* lines;
}

/** Works like `splitLines`, but yields the lines of a chunk together, which saves a promise for each line. */
export async function* splitChunks(
  chunks: AsyncIterable<Uint8Array>,
  delimiter: Uint8Array,
  options: { maxBytes?: number; interrupted?: AbortSignal } = {},
): AsyncGenerator<Uint8Array[]> {
  const { maxBytes = lineBytesMax } = options;
  // The search for a single byte is faster if it is given as a number.
  const sought = delimiter.length === 1 ? delimiter[0]! : delimiter;
  // A delimiter may span two chunks: everything after the last complete one is carried over and joined once.
  let carried: Buffer[] = [];
  let carriedBytes = 0;
  let number = 1;
  for await (const bytes of chunks) {
    let chunk = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
    const overlap = Math.min(delimiter.length - 1, carriedBytes);
    if (overlap > 0) {
      const tail = Buffer.concat(carried);
      carried = [tail.subarray(0, tail.length - overlap)];
      carriedBytes = tail.length - overlap;
      chunk = Buffer.concat([tail.subarray(tail.length - overlap), chunk]);
    }
    const lines: Uint8Array[] = [];
    let from = 0;
    for (let end; (end = chunk.indexOf(sought, from)) >= 0; from = end + delimiter.length)
      lines.push(chunk.subarray(from, end));
    if (lines.length > 0) {
      if (carriedBytes > 0) lines[0] = Buffer.concat([...carried, lines[0]!]);
      carried = [];
      carriedBytes = 0;
      number += lines.length;
      yield lines;
    }
    if (from < chunk.length) {
      carried.push(chunk.subarray(from));
      carriedBytes += chunk.length - from;
    }
    if (carriedBytes > maxBytes) {
      throw new CliError(
        `line ${number} is longer than ${maxBytes} bytes, more than a broker accepts; check the delimiter (-D)`,
      );
    }
  }
  if (carriedBytes > 0 && !options.interrupted?.aborted) yield [Buffer.concat(carried)];
}
