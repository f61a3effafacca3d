// Source: Amazon S3 User Guide, "Uploading and copying objects using multipart upload".
import { randomUUID } from "node:crypto";
import type { HttpResponse } from "@moldau/http-client";
import { escapeXml, XmlElement } from "../aws/xml";
import { chunksOf } from "../bodies";
import type { Body, CallOptions } from "../object-store";
import type { S3Client } from "./s3-client";

const PARTS_IN_FLIGHT_MAX = 4;
/** An upload has at most 10,000 parts. Doubling their size after this many lets a stream of unknown length reach 2 TB. */
const PARTS_PER_SIZE = 1250;
const PARTS_MAX = 10_000;
/** Bounds the cleanup after a failure or a cancellation. */
const ABORT_TIMEOUT_MS = 3000;
/** Identifies the upload that created an object. */
const UPLOAD_HEADER = "x-amz-meta-moldau-upload";

/**
 * Reuses the memory of uploaded parts, because a new part costs page faults and a full garbage collection. The
 * references are weak, so that a store that no longer uploads does not keep the memory.
 */
export class PartMemory {
  private readonly spares: WeakRef<ArrayBufferLike>[] = [];

  constructor(readonly partBytes: number) {}

  take(sizeBytes: number): Buffer {
    while (sizeBytes === this.partBytes && this.spares.length > 0) {
      const spare = this.spares.pop()!.deref();
      if (spare) return Buffer.from(spare);
    }
    return Buffer.allocUnsafeSlow(sizeBytes);
  }

  /** Only for a part that the store has confirmed. After a failure, a socket may still be sending it. */
  give({ buffer }: Buffer): void {
    if (buffer.byteLength === this.partBytes) this.spares.push(new WeakRef(buffer));
  }
}

/**
 * Uploads an object. A stream of up to one part, or a buffer of up to two, takes a single request. Anything larger is a
 * multipart upload with several parts in flight, which the first failure aborts.
 */
export async function upload(
  client: S3Client,
  key: string,
  body: Body,
  options: CallOptions & { memory: PartMemory },
): Promise<void> {
  const { memory } = options;
  const put = async (bytes: Uint8Array) =>
    void (await client.send({ method: "PUT", key, body: bytes, signal: options.signal }));
  if (!(Symbol.asyncIterator in body) && body.length <= 2 * memory.partBytes) return put(body);

  const failure = new AbortController();
  const signal = options.signal ? AbortSignal.any([options.signal, failure.signal]) : failure.signal;
  const inFlight = new Set<Promise<void>>();
  let multipart: MultipartUpload | undefined;
  try {
    for await (const { bytes, isLast } of partsOf(chunksOf(body, signal), memory)) {
      if (isLast && !multipart) return await put(bytes).then(() => memory.give(bytes));
      multipart ??= await MultipartUpload.create(client, key, signal);
      const part: Promise<void> = multipart
        .add(bytes, signal)
        .then(() => memory.give(bytes))
        .catch((error: unknown) => failure.abort(error))
        .finally(() => inFlight.delete(part));
      inFlight.add(part);
      if (inFlight.size >= PARTS_IN_FLIGHT_MAX) await Promise.race(inFlight);
      signal.throwIfAborted();
    }
    await Promise.all(inFlight);
    await multipart!.complete(signal);
  } catch (error) {
    failure.abort(error);
    await Promise.all(inFlight);
    await multipart?.abort();
    throw error;
  }
}

/** Copies chunks into parts. The last part is empty only if the body is. */
async function* partsOf(
  chunks: AsyncIterable<Uint8Array>,
  memory: PartMemory,
): AsyncGenerator<{ bytes: Buffer; isLast: boolean }> {
  let part = memory.take(memory.partBytes);
  let filled = 0;
  let count = 0;
  for await (const chunk of chunks) {
    for (let from = 0; from < chunk.length;) {
      if (filled === part.length) {
        yield { bytes: part, isLast: false };
        [part, filled] = [memory.take(memory.partBytes * 2 ** Math.floor(++count / PARTS_PER_SIZE)), 0];
      }
      const piece = chunk.subarray(from, from + part.length - filled);
      part.set(piece, filled);
      filled += piece.length;
      from += piece.length;
    }
  }
  yield { bytes: part.subarray(0, filled), isLast: true };
}

class MultipartUpload {
  /** For each part, the elements that identify it in the request that completes the upload. */
  private readonly parts: string[] = [];

  private constructor(
    private readonly client: S3Client,
    private readonly key: string,
    private readonly uploadId: string,
    private readonly mark: string,
  ) {}

  static async create(client: S3Client, key: string, signal: AbortSignal): Promise<MultipartUpload> {
    const mark = randomUUID();
    const idOf = ({ body }: HttpResponse) =>
      XmlElement.parse(body).child("InitiateMultipartUploadResult")?.text("UploadId");
    const response = await client.send({
      method: "POST",
      key,
      query: { uploads: "" },
      headers: { [UPLOAD_HEADER]: mark },
      body: new Uint8Array(),
      isComplete: (each) => Boolean(idOf(each)),
      signal,
    });
    return new MultipartUpload(client, key, idOf(response)!, mark);
  }

  async add(body: Uint8Array, signal: AbortSignal): Promise<void> {
    const { client, key, uploadId, parts } = this;
    // This reserves the part's place. Part numbers count from 1, like the length that `push` returns.
    const number = parts.push("");
    if (number > PARTS_MAX) throw client.error("rejected", `${key} needs more than ${PARTS_MAX} parts`);
    const { headers, sentCrc } = await client.send({
      method: "PUT",
      key,
      query: { partNumber: String(number), uploadId },
      body,
      isComplete: (each) => Boolean(each.headers.etag),
      signal,
    });
    const checksum = sentCrc ? `<ChecksumCRC32C>${sentCrc}</ChecksumCRC32C>` : "";
    parts[number - 1] = `<PartNumber>${number}</PartNumber><ETag>${escapeXml(headers.etag!)}</ETag>${checksum}`;
  }

  async complete(signal: AbortSignal): Promise<void> {
    const { client, key, uploadId } = this;
    const parts = this.parts.map((part) => `<Part>${part}</Part>`);
    const { failure } = await client.send({
      method: "POST",
      key,
      query: { uploadId },
      headers: { "content-type": "application/xml" },
      body: Buffer.from(`<CompleteMultipartUpload>${parts.join("")}</CompleteMultipartUpload>`),
      expected: ["NoSuchUpload"],
      isComplete: ({ body }) => XmlElement.parse(body).child("CompleteMultipartUploadResult") !== undefined,
      signal,
    });
    if (!failure) return;
    // An attempt whose response was lost may have completed the upload.
    const { headers } = await client.send({ method: "HEAD", key, expected: [404], signal });
    if (headers[UPLOAD_HEADER] !== this.mark)
      throw client.error("unavailable", `the store discarded the upload of ${key}`);
  }

  /**
   * Tries to abort the upload. The parts of an unfinished upload are invisible, but they are billed. A lifecycle rule has to
   * remove those that remain.
   */
  async abort(): Promise<void> {
    const { client, key, uploadId } = this;
    const signal = AbortSignal.timeout(ABORT_TIMEOUT_MS);
    await client.send({ method: "DELETE", key, query: { uploadId }, signal }).catch(() => undefined);
  }
}
