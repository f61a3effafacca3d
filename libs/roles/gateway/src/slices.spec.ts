import { ApiKey, Reader, readMetadataResponse, readResponseHeader, writeMetadataResponse } from "@moldau/protocol";
import { encodeResponse, type Call } from "./requests/call";
import { respondInSlices } from "./slices";

const partition = {
  errorCode: 0,
  partitionIndex: 0,
  leaderId: 1,
  replicaNodes: [1],
  isrNodes: [1],
  offlineReplicas: [],
};
const topic = (at: number) => ({
  errorCode: at % 3 === 0 ? 3 : 0,
  name: `topic-${at}`,
  isInternal: false,
  partitions: [partition],
});
const messageWith = (topics: ReturnType<typeof topic>[]) => ({
  brokers: [{ nodeId: 1, host: "h", port: 9092 }],
  controllerId: 1,
  topics,
});
const call = (version: number) => ({ apiKey: ApiKey.Metadata, version, correlationId: 7 }) as Call;

it.each([
  [0, 300],
  [8, 300],
  [9, 0],
  [9, 1],
  [9, 9],
  [12, 126],
  [12, 127],
  [13, 20_000],
])(
  "encodes the same bytes and error counts in slices as in one go (version %d, %d elements)",
  async (version, count) => {
    const items = Array.from({ length: count }, (_, at) => at);
    let nowMs = 0;
    // A clock that ends a slice after 50 elements.
    const clock = { monotonicMs: () => (nowMs += 0.1) };
    const [sliced, atOnce] = [call(version), call(version)];
    const chunks = await respondInSlices(sliced, clock, writeMetadataResponse, {
      items,
      describe: topic,
      messageWith,
    });
    const whole = encodeResponse(atOnce, writeMetadataResponse, messageWith(items.map(topic)));
    expect(Buffer.concat(chunks).equals(Buffer.concat(whole))).toBe(true);
    expect(sliced.errors).toEqual(atOnce.errors);
    expect(sliced.errors!.failed?.get(3) ?? 0).toBe(Math.ceil(count / 3));
    const reader = new Reader(Buffer.concat(chunks));
    readResponseHeader(reader, ApiKey.Metadata, version);
    expect(readMetadataResponse(reader, version).topics).toHaveLength(count);
  },
);

it("lets other work run between slices", async () => {
  let turns = 0;
  let done = false;
  const others = (async () => {
    while (!done) {
      await new Promise((resolve) => setImmediate(resolve));
      turns++;
    }
  })();
  let nowMs = 0;
  const items = Array.from({ length: 1000 }, (_, at) => at);
  // Each element takes a millisecond, so that a turn has ten.
  const describe = (at: number) => ((nowMs += 1), topic(at));
  await respondInSlices(call(9), { monotonicMs: () => nowMs }, writeMetadataResponse, { items, describe, messageWith });
  done = true;
  await others;
  expect(turns).toBeGreaterThan(90);
});
