// The headers with which a store rejects a body that was damaged in transit.
// Source: Amazon S3 User Guide, "Checking object integrity".
import { createHash } from "node:crypto";
import { setImmediate as nextIteration } from "node:timers/promises";
import { crc32c } from "@moldau/record-batch";
import { sha256Of } from "../aws/signing";
import type { Checksum } from "./s3-options";

export const CRC_HEADER = "x-amz-checksum-crc32c";
const SLICE_BYTES = 1024 * 1024;

export async function digestsOf(body: Uint8Array | undefined, checksum: Checksum): Promise<Record<string, string>> {
  if (body && checksum === "crc32c") {
    return { "x-amz-content-sha256": "UNSIGNED-PAYLOAD", [CRC_HEADER]: await crcOf(body) };
  }
  const [sha256, md5] = await Promise.all([sha256Of(body), body && md5Of(body)]);
  return { "x-amz-content-sha256": sha256, ...(md5 && { "content-md5": md5 }) };
}

async function crcOf(body: Uint8Array): Promise<string> {
  let crc = 0;
  for await (const slice of slicesOf(body)) crc = crc32c(slice, 0, slice.length, crc);
  const bytes = Buffer.alloc(4);
  bytes.writeUInt32BE(crc);
  return bytes.toString("base64");
}

async function md5Of(body: Uint8Array): Promise<string> {
  const hash = createHash("md5");
  for await (const slice of slicesOf(body)) hash.update(slice);
  return hash.digest("base64");
}

/** Node computes neither checksum in the thread pool, so other work gets to run between slices. */
async function* slicesOf(body: Uint8Array): AsyncGenerator<Uint8Array> {
  for (let from = 0; from < body.length; from += SLICE_BYTES) {
    if (from > 0) await nextIteration();
    yield body.subarray(from, from + SLICE_BYTES);
  }
}
