import { XmlElement } from "../aws/xml";
import type { CallOptions, ObjectEntry } from "../object-store";
import type { S3Client } from "./s3-client";

const ARCHIVE_CLASSES = ["GLACIER", "DEEP_ARCHIVE"];

/** ListObjectsV2, page by page. A listing that may be incomplete is an error, because callers delete what nothing refers to. */
export async function* listObjects(
  client: S3Client,
  prefix: string,
  { signal }: CallOptions,
): AsyncGenerator<ObjectEntry> {
  for (let token: string | undefined; ;) {
    const { body } = await client.send({
      method: "GET",
      query: { "list-type": "2", prefix, ...(token && { "continuation-token": token }) },
      // With the bucket in the endpoint's host name, the store takes the bucket in the path for a key.
      expected: ["NoSuchKey"],
      signal,
    });
    const page = XmlElement.parse(body).child("ListBucketResult");
    if (!page) throw client.notS3("the response is not a list of objects");
    for (const entry of page.children("Contents")) {
      const key = entry.text("Key");
      const sizeBytes = Number(entry.text("Size"));
      if (!key?.startsWith(prefix) || !Number.isSafeInteger(sizeBytes))
        throw client.notS3("the list has a malformed entry");
      // Web consoles create an empty object with a trailing slash for each folder.
      if (key.endsWith("/")) continue;
      const modifiedMs = Date.parse(entry.text("LastModified") ?? "") || 0;
      const isArchived = ARCHIVE_CLASSES.includes(entry.text("StorageClass") ?? "");
      yield { key, sizeBytes, modifiedMs, ...(isArchived && { isArchived }) };
    }
    if (page.text("IsTruncated")?.trim() !== "true") return;
    const next = page.text("NextContinuationToken");
    if (!next || next === token)
      throw client.error("unsupported", "the store cannot continue a list; it needs ListObjectsV2");
    token = next;
  }
}
