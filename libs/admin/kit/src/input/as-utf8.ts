import { type Decoder, decoderOf, markedEncodingOf } from "@moldau/base";

/** Text that begins with a byte order mark, as Windows writes it, becomes UTF-8 without one. Other input is passed on as it is. */
export async function* asUtf8(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  // `decoder` is undefined before the first chunk, and null if the input has no byte order mark.
  let decoder: Decoder | null | undefined;
  for await (const chunk of chunks) {
    if (decoder === undefined) decoder = markedEncodingOf(chunk) ? decoderOf(chunk) : null;
    yield decoder ? Buffer.from(decoder.decode(chunk, { stream: true })) : chunk;
  }
}
