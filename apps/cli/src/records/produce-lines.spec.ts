import { splitChunks } from "@moldau/admin-kit";
import { KafkaError } from "@moldau/base";
import { keyAndValue, produceLines, type ProduceRun, untilAborted } from "./produce-lines";
import { FakeClientError } from "../testing/fake-errors";

async function* linesOf(...lines: string[]): AsyncGenerator<Uint8Array[]> {
  yield lines.map((line) => Buffer.from(line));
}

const sending =
  (send: (line: string) => Promise<void>): ProduceRun["enqueue"] =>
  (line, listener) =>
    void send(Buffer.from(line).toString()).then(
      () => listener.onAcknowledged({ partition: 0, offset: 0 }, "t"),
      (error) => listener.onFailed(error, "t"),
    );
const flush = (): Promise<void> => Promise.resolve();

function pair(line: string, options: Parameters<typeof keyAndValue>[1]): [string | null, string | null] {
  const { key, value } = keyAndValue(Buffer.from(line), options);
  const text = (bytes: Uint8Array | string | null | undefined): string | null =>
    bytes === null || bytes === undefined ? null : Buffer.from(bytes).toString();
  return [text(key), text(value)];
}

it("splits key and value like kcat", () => {
  const keyDelimiter = Buffer.from("::");
  const key = Buffer.from("fixed");
  expect(pair("k::v::w", { keyDelimiter })).toEqual(["k", "v::w"]);
  expect(pair("value", { keyDelimiter })).toEqual([null, "value"]);
  expect(pair("value", { keyDelimiter, key })).toEqual(["fixed", "value"]);
  expect(pair("k::v", { keyDelimiter, key })).toEqual(["k", "v"]);
  expect(pair("::", { keyDelimiter })).toEqual(["", ""]);
  expect(pair("::", { keyDelimiter, emptyIsNull: true })).toEqual([null, null]);
  expect(pair("", { emptyIsNull: true })).toEqual([null, null]);
  expect(pair("", {})).toEqual([null, ""]);
});

it("stops reading at the limit of pending records, and continues with acknowledgements", async () => {
  const waiting: (() => void)[] = [];
  let read = 0;
  async function* counted(): AsyncGenerator<Uint8Array[]> {
    for (; read < 10; read += 5) yield Array.from({ length: 5 }, (_, i) => Buffer.from(String(read + i)));
  }
  const running = produceLines({
    lines: counted(),
    enqueue: sending(() => new Promise<void>((resolve) => waiting.push(resolve))),
    flush,
    inFlightRecordsMax: 3,
  });
  const turn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));
  await turn();
  expect(waiting).toHaveLength(3);
  waiting.shift()!();
  await turn();
  expect(waiting).toHaveLength(3);
  let mostWaiting = 0;
  while (waiting.length > 0) {
    mostWaiting = Math.max(mostWaiting, waiting.length);
    waiting.shift()!();
    await turn();
  }
  expect(mostWaiting).toBe(3);
  expect(await running).toEqual({ acknowledged: 10, failed: 0, bytes: 10 });
});

it("limits pending bytes as well", async () => {
  const sent: string[] = [];
  const running = produceLines({
    lines: linesOf("x".repeat(1000), "y", "z"),
    enqueue: sending(async (line) => void sent.push(line[0]!)),
    flush,
    inFlightBytesMax: 500,
  });
  expect(await running).toMatchObject({ acknowledged: 3 });
  expect(sent).toEqual(["x", "y", "z"]);
});

it("continues after an invalid record, and reports the first one", async () => {
  const outcome = await produceLines({
    lines: linesOf("a", "big", "b", "big", "c"),
    enqueue: sending(async (line) => {
      if (line === "big") throw new FakeClientError(KafkaError.MESSAGE_TOO_LARGE, "record too large");
    }),
    flush,
  });
  expect(outcome).toEqual({
    acknowledged: 3,
    failed: 2,
    bytes: 3,
    failure: {
      line: 2,
      reason: "record too large; raise the topic's max.message.bytes with moldau topic alter --config",
    },
  });
});

it("stops reading after an error of the cluster", async () => {
  let read = 0;
  async function* endless(): AsyncGenerator<Uint8Array[]> {
    for (;;) yield [Buffer.from(String(read++))];
  }
  const outcome = await produceLines({
    lines: endless(),
    enqueue: sending(() => Promise.reject(new FakeClientError(KafkaError.NOT_ENOUGH_REPLICAS))),
    flush,
    inFlightRecordsMax: 5,
  });
  expect(outcome.acknowledged).toBe(0);
  expect(outcome.failed).toBe(read);
  expect(outcome.failed).toBeLessThanOrEqual(5);
  expect(outcome.failure?.line).toBe(1);
});

it("counts the records sent before the input failed, then rejects", async () => {
  async function* breaking(): AsyncGenerator<Uint8Array[]> {
    yield [Buffer.from("a")];
    throw new Error("input broke");
  }
  let sent = 0;
  const enqueue = sending(async () => void sent++);
  await expect(produceLines({ lines: breaking(), enqueue, flush })).rejects.toThrow("input broke");
  expect(sent).toBe(1);
});

it("an interruption ends endless input", async () => {
  const interruption = new AbortController();
  async function* silent(): AsyncGenerator<Uint8Array> {
    yield Buffer.from("a\n");
    await new Promise(() => undefined);
  }
  const lines = splitChunks(untilAborted(silent(), interruption.signal), Buffer.from("\n"));
  const outcome = produceLines({ lines, enqueue: sending(flush), flush });
  setImmediate(() => interruption.abort());
  expect(await outcome).toMatchObject({ acknowledged: 1, failed: 0 });
});
