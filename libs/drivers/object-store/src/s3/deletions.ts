// Source: Amazon S3 API Reference, "DeleteObjects".
import { escapeXml, XmlElement } from "../aws/xml";
import type { CallOptions } from "../object-store";
import type { S3Client } from "./s3-client";

const KEYS_PER_REQUEST = 1000;

export async function deleteObject(client: S3Client, key: string, { signal }: CallOptions): Promise<void> {
  await client.send({ method: "DELETE", key, expected: ["NoSuchKey"], signal });
}

/** Keys that a batch did not delete are deleted one by one, which retries them and reports a lasting failure. */
export async function deleteObjects(client: S3Client, keys: readonly string[], options: CallOptions): Promise<void> {
  for (let from = 0; from < keys.length; from += KEYS_PER_REQUEST) {
    const batch = keys.slice(from, from + KEYS_PER_REQUEST);
    const remaining = batch.length > 1 ? await deleteBatch(client, batch, options) : batch;
    for (const key of remaining) await deleteObject(client, key, options);
  }
}

/** Returns the keys that may still exist. Some stores, such as Google's, do not implement the request. */
async function deleteBatch(client: S3Client, keys: string[], { signal }: CallOptions): Promise<string[]> {
  const objects = keys.map((key) => `<Object><Key>${escapeXml(key)}</Key></Object>`);
  const { body } = await client.send({
    method: "POST",
    query: { delete: "" },
    headers: { "content-type": "application/xml" },
    body: Buffer.from(`<Delete><Quiet>true</Quiet>${objects.join("")}</Delete>`),
    expected: [400, 405, 501],
    signal,
  });
  const result = XmlElement.parse(body).child("DeleteResult");
  if (!result) return keys;
  const failed = new Set(result.children("Error").map((error) => error.text("Key")));
  const known = keys.filter((key) => failed.has(key));
  return known.length === failed.size ? known : keys;
}
