import { closeSync, openSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { FileRange } from "@moldau/base";
import { crc32c } from "@moldau/record-batch";
import type { ObjectStore } from "../object-store";
import type { StoreRequest } from "../requests";
import { CONTRACT } from "../testing/contract";
import { MADE_UP_KEYS, startMockS3 } from "../testing/mock-s3";
import { closeMockServers } from "../testing/mock-server";
import { type ThreadedStore, threadedStore } from "./threaded-store";

const partBytes = 600_000;
const requests: StoreRequest[] = [];
let mock: Awaited<ReturnType<typeof startMockS3>>;
let store: ThreadedStore;
let other: ObjectStore;

// All cases share one thread, because it compiles its sources as it starts.
beforeAll(async () => {
  mock = await startMockS3();
  const options = { endpoint: mock.url, env: MADE_UP_KEYS, partBytes };
  const program = { bundle: "summing-thread", source: join(__dirname, "../testing/summing-thread.ts") };
  store = threadedStore({ program, location: "s3://bucket/a&b", options }, (request) => requests.push(request));
  other = await mock.open({ partBytes });
});
afterAll(async () => {
  store.close();
  await closeMockServers();
});

it.each(Object.entries(CONTRACT))("%s", async (_, check) => {
  mock.bucket.objects.clear();
  await check({ store, other, partBytes });
});

it("reports the requests of its thread", async () => {
  await store.put("counted", Buffer.from("12345"));
  expect(requests.at(-1)).toMatchObject({ operation: "put", outcome: "ok", sentBytes: 5 });
});

it("inspects bytes and ranges of files in its thread, and stores nothing that the inspector rejects", async () => {
  const file = readFileSync(__filename);
  const descriptor = openSync(__filename, "r");
  async function* body(rangeBytes = 500) {
    yield* [Buffer.from("first"), new FileRange(descriptor, 7, rangeBytes), Buffer.from("last")];
  }
  const expected = Buffer.concat([Buffer.from("first"), file.subarray(7, 507), Buffer.from("last")]);
  expect(await store.putInspected("inspected", body(), { inspection: Infinity })).toBe(crc32c(expected));
  expect(await store.get("inspected")).toEqual(expected);

  await expect(store.putInspected("bad", body(), { inspection: 505 })).rejects.toThrow("too large");
  await expect(store.putInspected("bad", body(file.length), { inspection: Infinity })).rejects.toThrow("truncated");
  expect(await store.get("bad")).toBeUndefined();
  closeSync(descriptor);
});
