import { boundsOf } from "../bodies";
import { GET_BYTES_MAX, type GetOptions, type ReadOptions } from "../object-store";
import type { S3Client } from "./s3-client";

export interface Download {
  bytes: Buffer;
  etag?: string;
  /** The size of the whole object, if the response tells it. */
  totalBytes?: number;
}

/** Reads an object or a range of it with one request. Returns undefined if the object does not exist. */
export async function download(
  client: S3Client,
  key: string,
  { range, into, signal }: GetOptions,
): Promise<Download | undefined> {
  const { start, end } = boundsOf(range);
  const { failure, status, headers, body } = await client.send({
    method: "GET",
    key,
    headers: range && { range: `bytes=${start}-${end === Infinity ? "" : end - 1}` },
    responseBytesMax: GET_BYTES_MAX,
    into,
    expected: ["NoSuchKey", 416],
    signal,
  });
  // 416: the range starts at or after the end.
  if (failure) return status === 416 ? { bytes: Buffer.alloc(0) } : undefined;
  const { etag, "content-range": contentRange } = headers;
  // A store that ignores the range sends the whole object.
  if (contentRange === undefined && status !== 206)
    return { bytes: body.subarray(start, end), etag, totalBytes: body.length };
  const [first, totalBytes] = (/^bytes (\d+)--?\d+\/(\d+)$/.exec(contentRange ?? "") ?? []).slice(1).map(Number);
  if (first !== start || body.length !== Math.min(end, totalBytes!) - start) {
    throw client.notS3(`the response for ${key} does not have the requested range`);
  }
  return { bytes: body, etag, totalBytes };
}

/**
 * Streams an object as a sequence of ranges, and requests each while the caller handles the previous one. A failed connection
 * then costs one range, and a slow caller holds no connection.
 */
export async function* downloadInParts(
  client: S3Client,
  key: string,
  options: ReadOptions & { partBytes: number },
): AsyncGenerator<Buffer> {
  const { start, end } = boundsOf(options.range);
  const finished = new AbortController();
  const signal = options.signal ? AbortSignal.any([options.signal, finished.signal]) : finished.signal;
  const request = (offset: number): Promise<Download | undefined> => {
    const part = download(client, key, {
      range: { offset, length: Math.min(options.partBytes, end - offset) },
      signal,
    });
    // The failure is reported when the caller reaches this part.
    part.catch(() => undefined);
    return part;
  };
  try {
    const first = await request(start);
    if (!first) throw client.error("missing", `there is no object ${key}`);
    const last = Math.min(end, first.totalBytes ?? 0);
    for (let part: Download | undefined = first, position = start; ;) {
      if (!part || part.etag !== first.etag || part.totalBytes !== first.totalBytes) {
        throw client.error("changed", `${key} was replaced or deleted while it was read`);
      }
      position += part.bytes.length;
      const next = position < last ? request(position) : undefined;
      if (part.bytes.length > 0) yield part.bytes;
      if (!next) return;
      signal.throwIfAborted();
      part = await next;
    }
  } finally {
    finished.abort();
  }
}
