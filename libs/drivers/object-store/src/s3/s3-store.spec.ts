import { randomBytes } from "node:crypto";
import { useStallFreeTime } from "@moldau/e2e-support";
import { signed } from "../aws/signing";
import { enforcesConditions } from "../conditions";
import { collect, keysOf, streamOf } from "../testing/contract";
import { type Fault, s3Error, startMockS3 } from "../testing/mock-s3";
import { closeMockServers } from "../testing/mock-server";
import { resolveAllToLoopback } from "../testing/scratch";
import type { S3Options } from "./s3-options";

useStallFreeTime();

resolveAllToLoopback();
afterEach(closeMockServers);

const content = Buffer.from("0123456789");
const stall: Fault = () => undefined;
const loseResponse: Fault = (apply, raw) => void (apply(), raw.destroy());
const cutBody: Fault = (_, raw) => void raw.writeHead(200, { "content-length": 10 }).write("01", () => raw.destroy());

async function scene(options: S3Options = {}) {
  const s3 = await startMockS3();
  const store = await s3.open({ partBytes: 4, ...options });
  s3.bucket.objects.set("a&b/key", { bytes: content, headers: { etag: '"1"' } });
  return { ...s3, store, faults: s3.bucket.faults };
}

it("signs as in the example of S3's documentation", async () => {
  const { headers } = await signed(
    {
      method: "GET",
      url: new URL("https://examplebucket.s3.amazonaws.com/?max-keys=2&prefix=J"),
      headers: { "x-amz-content-sha256": "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855" },
    },
    {
      region: "us-east-1",
      nowMs: Date.UTC(2013, 4, 24),
      credentials: { accessKeyId: "EXAMPLE", secretAccessKey: "wJalrXUtnFEMI/K7MDENG/bPxRfiCYEXAMPLEKEY", source: "" },
    },
  );
  expect(headers!.authorization).toMatch(/=34b48302e7b5fa45bde8084f4b7868a86f0a534bc59db6670ed5711ef69dc6f7$/);
});

describe("retries", () => {
  it.each<[string, Fault]>([
    ["503", () => s3Error(503, "SlowDown")],
    ["429 without a body", () => ({ status: 429 })],
    ["400 RequestTimeout", () => s3Error(400, "RequestTimeout")],
    ["400 ThrottlingException", () => s3Error(400, "ThrottlingException")],
    ["400 KMS.ThrottlingException", () => s3Error(400, "KMS.ThrottlingException")],
    ["a cut body", cutBody],
    ["a closed connection", loseResponse],
    ["a stall", stall],
  ])("after %s", async (_, fault) => {
    const { store, faults } = await scene({ stallMs: fault === stall ? 200 : undefined });
    faults.push(fault);
    expect(await store.get("key")).toEqual(content);
  });

  it("up to the limit, also if a response trickles in", async () => {
    const { store, faults } = await scene({ attemptsMax: 2, attemptTimeoutMs: 100 });
    const trickle: Fault = (_, raw) => {
      const timer = setInterval(() => raw.write("0"), 10);
      raw.on("close", () => clearInterval(timer));
    };
    faults.push(trickle, trickle);
    await expect(store.get("key")).rejects.toMatchObject({
      kind: "unavailable",
      message: expect.stringContaining("no response within 100 ms"),
    });
  });

  it.each([
    [
      s3Error(403, "AccessDenied", "<Message>Denied by\na policy</Message>"),
      "denied",
      "(Denied by a policy); check the credentials from AWS_ACCESS_KEY_ID",
    ],
    [s3Error(403, "SignatureDoesNotMatch"), "denied", "check the credentials"],
    [s3Error(404, "NoSuchBucket"), "rejected", "the bucket must exist"],
    [s3Error(501, "NotImplemented"), "unsupported", "GET a&b/key failed with 501"],
    [{ status: 404, body: "<html><br></html>" }, "rejected", "check AWS_ENDPOINT_URL"],
  ])("nothing after %j", async (response, kind, message) => {
    const { store, faults, requests } = await scene();
    faults.push(() => response);
    await expect(store.get("key")).rejects.toMatchObject({ kind, message: expect.stringContaining(message) });
    expect(requests).toHaveLength(1);
  });
});

it.each<[string, (stop: () => void) => Fault]>([
  ["a request", (stop) => stop],
  [
    "the pause before a retry",
    (stop) => () => (setTimeout(stop, 50), { status: 503, headers: { "retry-after": "99" } }),
  ],
])("a signal ends %s", async (_, faultOf) => {
  const { store, faults, requests } = await scene();
  const stop = new AbortController();
  faults.push(faultOf(() => stop.abort(new Error("stopped"))));
  await expect(store.get("key", { signal: stop.signal })).rejects.toThrow("stopped");
  expect(requests).toHaveLength(1);
});

it("adopts the store's region, clock and addressing style for all later requests", async () => {
  const { open, faults, requests, port } = await scene();
  const store = await open({ endpoint: `http://store.localhost:${port}` });
  faults.push(
    () => s3Error(400, "AuthorizationHeaderMalformed", "<Region>eu-north-1</Region>"),
    () => ({ ...s3Error(403, "RequestTimeTooSkewed"), headers: { date: "Tue, 01 Jan 2030 12:00:00 GMT" } }),
    () => s3Error(403, "SecondLevelDomainForbidden"),
  );
  expect([await store.get("key"), await store.get("key")]).toEqual([content, content]);
  expect(requests.slice(3)).toMatchObject([
    { target: "/a%26b/key" },
    { headers: { host: `bucket.store.localhost:${port}` } },
  ]);
  expect(requests[4]!.headers.authorization).toContain("/20300101/eu-north-1/s3/");
});

it("keeps an addressing style that was chosen, and reports the store's reason", async () => {
  const { store, faults } = await scene({ addressing: "path" });
  faults.push(() => s3Error(403, "SecondLevelDomainForbidden", "<Message>Use virtual hosts</Message>"));
  await expect(store.get("key")).rejects.toThrow("(Use virtual hosts); set addressing_style to virtual");
});

describe("a conditional write", () => {
  it("recognizes its own attempt whose response was lost", async () => {
    const { store, faults } = await scene();
    faults.push(() => s3Error(409, "ConditionalRequestConflict"), loseResponse);
    expect(await store.swap("key", Buffer.of(1), { expected: '"1"' })).toBe((await store.getVersioned("key"))!.version);
    faults.push(loseResponse);
    expect(await store.swap("key", Buffer.of(2), { expected: '"1"' })).toBeUndefined();
  });

  it("is reported as not enforced if the store ignores or rejects it", async () => {
    const { store, faults } = await scene();
    faults.push(undefined, () => ({ headers: { etag: '"2"' } }));
    expect(await enforcesConditions(store)).toBe(false);
    faults.push(() => s3Error(400, "NotImplemented"));
    expect(await enforcesConditions(store)).toBe(false);
  });
});

describe("a multipart upload", () => {
  const parts = [undefined, undefined, undefined];

  it.each<[string, Fault]>([
    ["an error after status 200", () => s3Error(200, "InternalError")],
    ["status 200 without a result", () => ({ body: "  " })],
    ["a lost response", loseResponse],
  ])("completes after %s", async (_, fault) => {
    const { store, faults } = await scene();
    faults.push(undefined, ...parts, fault);
    await store.put("new", content);
    expect([await store.get("new"), faults]).toEqual([content, []]);
  });

  it("does not take an older object for its own", async () => {
    const { store, faults } = await scene();
    faults.push(undefined, ...parts, () => s3Error(404, "NoSuchUpload"));
    await expect(store.put("key", content)).rejects.toThrow("discarded the upload");
  });

  it("stops reading its source and is aborted when a part fails", async () => {
    const { store, faults, bucket } = await scene();
    faults.push(undefined, stall, stall, stall, () => s3Error(403, "AccessDenied"));
    let sentBytes = 0;
    async function* endless(): AsyncGenerator<Buffer> {
      for (; ; sentBytes++) yield Buffer.of(0);
    }
    await expect(store.put("new", endless())).rejects.toThrow("403");
    expect(sentBytes).toBeLessThanOrEqual(5 * 4);
    expect(bucket.uploads.size).toBe(0);
  });
});

describe("a download", () => {
  it("fails if the object is replaced between two ranges", async () => {
    const { store } = await scene();
    const reading = async () => {
      for await (const _ of store.read("key")) await store.put("key", streamOf(randomBytes(10), 10));
    };
    await expect(reading()).rejects.toMatchObject({ kind: "changed" });
  });

  it("checks the range of the response, and accepts the whole object in its place", async () => {
    const { store, faults } = await scene();
    const range = { offset: 2, length: 3 };
    faults.push(
      () => ({ body: content }),
      () => ({ status: 206, headers: { "content-range": "bytes 0-2/10" }, body: "012" }),
    );
    expect(String(await store.get("key", { range }))).toBe("234");
    await expect(store.get("key", { range })).rejects.toThrow("does not have the requested range");
  });
});

describe("a list", () => {
  const entry = (key: string) => `<s3:Contents><s3:Key>a&amp;b/${key}</s3:Key><s3:Size>7</s3:Size></s3:Contents>`;
  const page = (inner: string) => ({ body: `<s3:ListBucketResult xmlns:s3="s3">${inner}</s3:ListBucketResult>` });

  it("is parsed as XML", async () => {
    const { store, faults } = await scene();
    faults.push(() =>
      page(
        `${entry("<![CDATA[<&amp;>]]>")}<!-- ${entry("comment")} -->${entry("&#x1F600;&amp;lt; ")}${entry("folder/")}`,
      ),
    );
    expect(await collect(store.list(""))).toMatchObject([{ key: "<&amp;>", sizeBytes: 7 }, { key: "😀&lt; " }]);
  });

  it.each([
    [page(`${entry("1")}<s3:IsTruncated>true</s3:IsTruncated>`), "cannot continue a list"],
    [{ body: page(entry("1")).body.slice(0, -30) }, "not a list of objects"],
    [s3Error(404, "NoSuchKey"), "named without the bucket"],
    [{ body: Buffer.alloc(17 * 1024 * 1024) }, "the response has more than"],
  ])("is never taken as complete when it is not (%#)", async (response, message) => {
    const { store, faults } = await scene();
    faults.push(() => response);
    await expect(keysOf(store)).rejects.toThrow(message);
  });
});

describe("CRC-32C", () => {
  it("is sent instead of MD5, in S3's encoding", async () => {
    const { store, requests } = await scene({ checksum: "crc32c", partBytes: 100 });
    await store.put("new", Buffer.from("123456789"));
    // E3069283 is the check value of CRC-32C.
    expect(requests[0]!.headers).toMatchObject({ "x-amz-checksum-crc32c": "4waSgw==" });
    expect(requests[0]!.headers["content-md5"]).toBeUndefined();
  });

  it("is replaced by MD5 once the store has rejected it", async () => {
    const { store, faults, requests } = await scene({ checksum: "crc32c", partBytes: 100 });
    faults.push(() => s3Error(400, "InvalidArgument", "<Message>Unsupported header x-amz-checksum-crc32c</Message>"));
    for (const key of ["first", "second"]) await store.put(key, content);
    expect(requests.map(({ headers }) => "content-md5" in headers)).toEqual([false, true, true]);
  });

  it("is replaced by MD5 once a response does not confirm it", async () => {
    const { store, faults, requests } = await scene({ checksum: "crc32c", partBytes: 100 });
    faults.push(undefined, () => ({ headers: { etag: '"unchecked"' } }));
    for (const key of ["first", "second", "third"]) await store.put(key, content);
    expect(requests.map(({ headers }) => "content-md5" in headers)).toEqual([false, false, true]);
  });

  it("must equal the one that the store returns", async () => {
    const { store, faults } = await scene({ checksum: "crc32c", partBytes: 100 });
    faults.push(() => ({ headers: { etag: '"other"', "x-amz-checksum-crc32c": "AAAAAA==" } }));
    await expect(store.put("new", content)).rejects.toThrow("was damaged on its way");
  });
});

it.each<[string, Fault]>([
  ["is not implemented", () => s3Error(501, "NotImplemented")],
  ["leaves a key", () => ({ body: "<DeleteResult><Error><Key>a&amp;b/key</Key></Error></DeleteResult>" })],
])("deletes one by one if a batch %s", async (_, fault) => {
  const { store, faults } = await scene();
  faults.push(fault);
  await store.deleteMany(["key", "other"]);
  expect(await keysOf(store)).toEqual([]);
});

it("reports each attempt", async () => {
  const seen: string[] = [];
  const { store, faults } = await scene({
    onRequest: ({ operation, outcome, sentBytes }) => seen.push(`${operation} ${outcome} ${sentBytes}`),
  });
  faults.push(() => s3Error(503, "SlowDown"));
  await store.get("missing");
  await store.swap("key", content, { expected: null });
  await keysOf(store);
  await store.delete("key");
  expect(seen).toEqual(["get error 0", "get ok 0", "put ok 10", "list ok 0", "delete ok 0"]);
});
