import { type Decoder, decoderOf, markedEncodingOf } from "@moldau/base";
import { CliError } from "../errors";

/** Text that begins with a byte order mark, as Windows writes it, becomes UTF-8 without one. Other input is passed on as it is. */
export async function* asUtf8(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  // `decoder` is undefined before the first chunk, and null if the input has no byte order mark.
  let decoder: Decoder | null | undefined;
  for await (const chunk of chunks) {
    if (decoder === undefined) decoder = markedEncodingOf(chunk) ? decoderOf(chunk) : null;
    yield decoder ? decode(decoder, chunk, { stream: true }) : chunk;
  }
  // The input may end within a character.
  if (decoder) yield decode(decoder, new Uint8Array(), { stream: false });
}

function decode(decoder: Decoder, chunk: Uint8Array, options: { stream: boolean }): Uint8Array {
  try {
    return Buffer.from(decoder.decode(chunk, options));
  } catch {
    const remedy = "save it as UTF-8, or for binary input give the delimiter (-D)";
    throw new CliError(`the input begins with a byte order mark, but is not text in that encoding; ${remedy}`);
  }
}
