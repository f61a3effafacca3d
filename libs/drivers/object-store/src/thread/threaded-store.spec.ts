import type { ObjectStore } from "../object-store";
import type { StoreRequest } from "../requests";
import { CONTRACT } from "../testing/contract";
import { MADE_UP_KEYS, startMockS3 } from "../testing/mock-s3";
import { closeMockServers } from "../testing/mock-server";
import { threadedStore } from "./threaded-store";

const partBytes = 600_000;
const requests: StoreRequest[] = [];
let mock: Awaited<ReturnType<typeof startMockS3>>;
let store: ObjectStore;
let other: ObjectStore;

// All cases share one thread, because it compiles its sources as it starts.
beforeAll(async () => {
  mock = await startMockS3();
  const options = { endpoint: mock.url, env: MADE_UP_KEYS, partBytes };
  store = await threadedStore({ location: "s3://bucket/a&b", options }, (request) => requests.push(request));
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
