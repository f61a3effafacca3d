// A bucket in memory, for faults that a real server cannot be made to show. The contract keeps it in line with a real server.
import { createHash, randomUUID } from "node:crypto";
import type { ServerResponse } from "node:http";
import { crc32c } from "@moldau/record-batch";
import { XmlElement } from "../aws/xml";
import type { ObjectStore } from "../object-store";
import { openObjectStore } from "../open-object-store";
import type { S3Options } from "../s3/s3-options";
import { type MockRequest, type MockResponse, startMockServer } from "./mock-server";

export const MADE_UP_KEYS = { AWS_ACCESS_KEY_ID: "MADEUP", AWS_SECRET_ACCESS_KEY: "made-up" };
const KEYS_PER_PAGE = 2;

/** Replaces the handling of one request. `apply` handles the request as usual, and returns the response. */
export type Fault = (apply: () => MockResponse, raw: ServerResponse) => MockResponse | void;

export function s3Error(status: number, code: string, more = ""): MockResponse {
  return { status, body: `<?xml version="1.0" encoding="UTF-8"?>\n<Error><Code>${code}</Code>${more}</Error>` };
}

const md5Of = (bytes: Buffer) => createHash("md5").update(bytes);
const escaped = (text: string): string => text.replace(/[^\w/]/gu, (sign) => `&#${sign.codePointAt(0)};`);

function isIntact({ headers, body }: MockRequest): boolean {
  const crc = headers["x-amz-checksum-crc32c"];
  if (crc === undefined) return headers["content-md5"] === md5Of(body).digest("base64");
  return Buffer.from(String(crc), "base64").readUInt32BE() === crc32c(body);
}

export class MockBucket {
  readonly objects = new Map<string, { bytes: Buffer; headers: Record<string, string> }>();
  readonly uploads = new Map<string, { mark: string; parts: Map<string, Buffer> }>();
  /** For the next requests, in order. Undefined lets a request pass. */
  readonly faults: (Fault | undefined)[] = [];

  readonly handle = (request: MockRequest, raw: ServerResponse): MockResponse | void => {
    const apply = () => this.apply(request);
    return (this.faults.shift() ?? apply)(apply, raw);
  };

  private apply(request: MockRequest): MockResponse {
    const { method, headers, body } = request;
    const { pathname, searchParams: query } = new URL(request.target, "http://localhost");
    const key = decodeURIComponent(pathname.slice(headers.host!.startsWith("bucket.") ? 1 : "/bucket/".length));
    if (method === "PUT" && !isIntact(request)) return s3Error(400, "BadDigest");
    if (query.has("delete")) return this.deleteMany(body);
    if (query.has("list-type")) return this.list(query.get("prefix")!, query.get("continuation-token") ?? "");
    if (query.has("uploads") || query.has("uploadId")) return this.multipart(request, key, query);
    const object = this.objects.get(key);
    if (method === "PUT") {
      const isUnexpected = headers["if-match"]
        ? headers["if-match"] !== object?.headers.etag
        : headers["if-none-match"] && object;
      if (isUnexpected) return s3Error(412, "PreconditionFailed");
      const crc = headers["x-amz-checksum-crc32c"];
      return { headers: { ...this.store(key, body), ...(crc && { "x-amz-checksum-crc32c": String(crc) }) } };
    }
    if (method === "DELETE") return { status: this.objects.delete(key) ? 204 : 200 };
    if (!object) return s3Error(404, "NoSuchKey");
    if (!headers.range) return { headers: object.headers, body: object.bytes };
    const [first, last] = headers.range.slice("bytes=".length).split("-");
    const part = object.bytes.subarray(Number(first), last ? Number(last) + 1 : undefined);
    if (part.length === 0) return s3Error(416, "InvalidRange");
    const range = `bytes ${first}-${Number(first) + part.length - 1}/${object.bytes.length}`;
    return { status: 206, headers: { ...object.headers, "content-range": range }, body: part };
  }

  private store(key: string, bytes: Buffer, more: Record<string, string> = {}): Record<string, string> {
    const headers = { etag: `"${md5Of(bytes).digest("hex")}"`, ...more };
    this.objects.set(key, { bytes, headers });
    return headers;
  }

  private deleteMany(body: Buffer): MockResponse {
    for (const object of XmlElement.parse(body).child("Delete")!.children("Object"))
      this.objects.delete(object.text("Key")!);
    return { body: "<DeleteResult></DeleteResult>" };
  }

  private list(prefix: string, token: string): MockResponse {
    const keys = [...this.objects.keys()].filter((key) => key.startsWith(prefix) && key > token).sort();
    const page = keys.slice(0, KEYS_PER_PAGE);
    const entries = page.map(
      (key) => `<Contents><Key>${escaped(key)}</Key><Size>${this.objects.get(key)!.bytes.length}</Size></Contents>`,
    );
    const next = `<IsTruncated>true</IsTruncated><NextContinuationToken>${escaped(page.at(-1) ?? "")}</NextContinuationToken>`;
    return {
      body: `<ListBucketResult xmlns="s3">${keys.length > page.length ? next : ""}${entries.join("\n")}</ListBucketResult>`,
    };
  }

  private multipart({ method, headers, body }: MockRequest, key: string, query: URLSearchParams): MockResponse {
    const id = query.get("uploadId") ?? randomUUID();
    if (query.has("uploads")) {
      this.uploads.set(id, { mark: String(headers["x-amz-meta-moldau-upload"]), parts: new Map() });
      return { body: `<InitiateMultipartUploadResult><UploadId>${id}</UploadId></InitiateMultipartUploadResult>` };
    }
    const upload = this.uploads.get(id);
    if (!upload) return s3Error(404, "NoSuchUpload");
    if (method === "PUT") {
      const etag = `"${randomUUID()}"`;
      upload.parts.set(etag, body);
      return { headers: { etag } };
    }
    this.uploads.delete(id);
    if (method === "DELETE") return { status: 204 };
    const parts = [...body.toString().matchAll(/<ETag>(.*?)</g)].map(([, etag]) => upload.parts.get(etag!)!);
    this.store(key, Buffer.concat(parts), { "x-amz-meta-moldau-upload": upload.mark });
    return { body: "  \n<CompleteMultipartUploadResult></CompleteMultipartUploadResult>" };
  }
}

export async function startMockS3(tls?: { key: string; certificate: string }) {
  const bucket = new MockBucket();
  const server = await startMockServer(bucket.handle, tls);
  const open = (options: S3Options = {}): Promise<ObjectStore> =>
    openObjectStore("s3://bucket/a&b", { endpoint: server.url, env: MADE_UP_KEYS, ...options });
  return { ...server, bucket, open };
}
