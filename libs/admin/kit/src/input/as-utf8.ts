const encodingsByBom = new Map([
  ["fffe", "utf-16le"],
  ["feff", "utf-16be"],
  ["efbb", "utf-8"],
]);

/** Text that begins with a byte order mark, as Windows writes it, becomes UTF-8 without one. Other input is passed on as it is. */
export async function* asUtf8(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  // `decoder` is undefined before the first chunk, and null if the input has no byte order mark.
  let decoder: InstanceType<typeof TextDecoder> | null | undefined;
  for await (const chunk of chunks) {
    if (decoder === undefined) {
      const encoding = encodingsByBom.get(Buffer.from(chunk.subarray(0, 2)).toString("hex"));
      decoder = encoding === undefined ? null : new TextDecoder(encoding, { fatal: true });
    }
    yield decoder ? Buffer.from(decoder.decode(chunk, { stream: true })) : chunk;
  }
}
