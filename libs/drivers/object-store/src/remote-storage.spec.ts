import { tmpdir } from "node:os";
import { join } from "node:path";
import { enforcesConditions } from "./conditions";
import { openRemoteStorage } from "./remote-storage";
import { MockBucket } from "./testing/mock-s3";
import { closeMockServers, type MockRequest, startMockServer } from "./testing/mock-server";

const configOf = (values: Record<string, string>) => ({
  string: (key: string) => values[key.replace("moldau.remote.storage.", "")] ?? "",
});

it.each<Record<string, string>>([
  { url: "file://bucket?relative" },
  { url: "gs://bucket" },
  { url: "https://s3.example.org/bucket" },
  { url: "bucket", endpoint: "https://s3.example.org" },
])("names the configuration keys if the location is %j", async (values) => {
  await expect(openRemoteStorage(configOf(values))).rejects.toThrow(
    "moldau.remote.storage.url must be s3://BUCKET/PREFIX",
  );
});

it("names its own key among the places that have no credentials", async () => {
  const absent = join(tmpdir(), "moldau-no-such-file");
  const env = { AWS_EC2_METADATA_DISABLED: "true", AWS_CONFIG_FILE: absent, AWS_SHARED_CREDENTIALS_FILE: absent };
  const replaced = jest.replaceProperty(process, "env", env);
  try {
    const store = await openRemoteStorage(
      configOf({ url: "s3://bucket", endpoint: "http://127.0.0.1:1", addressing: "auto" }),
    );
    await expect(store.get("key")).rejects.toThrow("no credentials for S3 in moldau.remote.storage.access.key.id,");
    store.close();
  } finally {
    replaced.restore();
  }
});

describe("with an S3 store", () => {
  afterEach(closeMockServers);

  async function open(values: Record<string, string>, inspect: (request: MockRequest) => void) {
    const bucket = new MockBucket();
    const { url } = await startMockServer((request, raw) => (inspect(request), bucket.handle(request, raw)));
    const keys = { "access.key.id": "MADEUP", "secret.access.key": "made-up" };
    return openRemoteStorage(configOf({ url: "s3://bucket", endpoint: url, addressing: "path", ...keys, ...values }));
  }

  it("fences writers if the store matches only ETags without quotes, and remembers that", async () => {
    const quoted: boolean[] = [];
    const store = await open({}, ({ headers }) => {
      if (headers["if-match"] === undefined) return;
      quoted.push(headers["if-match"].startsWith('"'));
      headers["if-match"] = `"${headers["if-match"]}"`;
    });
    expect(await enforcesConditions(store)).toBe(true);
    expect(quoted).toEqual([true, false, false]);
    store.close();
  });

  it("encrypts every object, and keeps replaceable objects in the default class", async () => {
    const names = ["server-side-encryption", "server-side-encryption-aws-kms-key-id", "storage-class"];
    const sent: unknown[] = [];
    const store = await open({ sse: "aws:kms", "sse.kms.key.id": "k", class: "STANDARD_IA" }, ({ method, headers }) => {
      if (method === "PUT") sent.push(names.map((name) => headers[`x-amz-${name}`]));
    });
    await store.put("segment", Buffer.from("a"));
    await store.swap("manifest", Buffer.from("b"), { expected: null });
    expect(sent).toEqual([
      ["aws:kms", "k", "STANDARD_IA"],
      ["aws:kms", "k", undefined],
    ]);
    store.close();
  });
});

it.each<[Record<string, string>, string]>([
  [{ url: "s3://bucket", "sse.kms.key.id": "k" }, "needs moldau.remote.storage.sse=aws:kms"],
  [{ url: tmpdir(), sse: "AES256" }, "apply only to s3://"],
])("rejects %j, which would not encrypt", async (values, message) => {
  await expect(openRemoteStorage(configOf(values))).rejects.toThrow(message);
});
