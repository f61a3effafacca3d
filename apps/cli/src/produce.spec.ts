import { KafkaError } from "@moldau/base";
import { run } from "./run";
import { FakeCluster } from "./testing/fake-cluster";
import { FakeClientError } from "./testing/fake-errors";
import { fakeTerminal } from "./testing/fake-terminal";

function clusterWithTopic(): FakeCluster {
  const cluster = new FakeCluster();
  cluster.addTopic("t", 2);
  return cluster;
}

it("passes options to the producer, and exits with 1 after a failed record", async () => {
  const cluster = clusterWithTopic();
  cluster.onSend = (record) =>
    String(record.value) === "bad" ? Promise.reject(new FakeClientError(KafkaError.INVALID_RECORD)) : Promise.resolve();
  const terminal = fakeTerminal(cluster, { stdin: "good\nbad\n", watched: true });
  expect(await run(["produce", "t", "-z", "zstd", "--acks", "1", "-p", "1", "-H", "a=b"], terminal)).toBe(1);
  expect(terminal.err()).toBe(
    "1 record acknowledged, 4 B in 0.0 s; 1 failed\nmoldau: 1 record failed, the first in line 2: INVALID_RECORD\n",
  );
  expect(cluster.producers).toMatchObject([{ acks: 1, compression: "zstd", idempotent: false }]);
  expect(cluster.produced).toMatchObject([
    { partition: 1, headers: [{ name: "a", value: Buffer.from("b") }] },
    { partition: 1 },
  ]);
});

it("points out a header that is written with a colon", async () => {
  const terminal = fakeTerminal(clusterWithTopic(), { stdin: "x\n", watched: true });
  expect(await run(["produce", "t", "-H", "a:b", "-H", "urn:c=d"], terminal)).toBe(0);
  expect(terminal.err().match(/write -H .*/g)).toEqual(["write -H a=b"]);
});

it("an interruption drops an incomplete line, waits for pending records, and exits with 130", async () => {
  const cluster = clusterWithTopic();
  async function* typed(): AsyncGenerator<Uint8Array> {
    yield Buffer.from("one\nhalf a li");
    terminal.interrupt();
    await new Promise(() => undefined);
  }
  const terminal = fakeTerminal(cluster, { stdin: typed() });
  expect(await run(["produce", "t"], terminal)).toBe(130);
  expect(cluster.produced).toEqual([expect.objectContaining({ value: Buffer.from("one") })]);
});

describe("a text file from Windows", () => {
  const text = "\ufefftea:2\r\nmilk:\r\n";

  it.each([
    ["UTF-8", Buffer.from(text + text)],
    ["UTF-16", Buffer.from(text + text, "utf16le")],
  ])("in %s has the records of a plain one, also after another such file", async (_, stdin) => {
    const cluster = clusterWithTopic();
    expect(await run(["produce", "t", "-K", ":", "-Z"], fakeTerminal(cluster, { stdin }))).toBe(0);
    const records = cluster.produced.map(({ key, value }) => `${String(key)}=${String(value)}`);
    expect(records).toEqual(["tea=2", "milk=null", "tea=2", "milk=null"]);
  });

  it("is rejected if it ends within a character", async () => {
    const terminal = fakeTerminal(clusterWithTopic(), { stdin: Buffer.from(text, "utf16le").subarray(0, -1) });
    expect(await run(["produce", "t"], terminal)).toBe(1);
    expect(terminal.err()).toContain("is not text in that encoding");
  });
});

it("with a delimiter, binary lines are sent unchanged", async () => {
  const cluster = clusterWithTopic();
  const bytes = Array.from({ length: 256 }, (_, byte) => byte).filter((byte) => byte !== 10);
  const line = Buffer.from([0xef, 0xbb, 0xbf, ...bytes]);
  const terminal = fakeTerminal(cluster, { stdin: Buffer.concat([line, Buffer.from("\r\n")]) });
  expect(await run(["produce", "t", "-p", "0", "-D", "\\n"], terminal)).toBe(0);
  expect(Buffer.from(cluster.topic("t").partitions[0]![0]!.value!)).toEqual(Buffer.concat([line, Buffer.from("\r")]));
});

it("with --batch, each batch is committed on its own, and one with a failed record is aborted", async () => {
  const cluster = clusterWithTopic();
  cluster.onSend = (record) =>
    String(record.value) === "bad" ? Promise.reject(new FakeClientError(KafkaError.INVALID_RECORD)) : Promise.resolve();
  const terminal = fakeTerminal(cluster, { stdin: "a\nb\nc\nd\ne\nbad\nf\n", watched: true });
  expect(await run(["produce", "t", "--transactional-id", "load", "--batch", "2", "-p", "0"], terminal)).toBe(1);
  expect(cluster.producers).toMatchObject([{ transactionalId: "load", transactionTimeoutMs: 60_000 }]);
  expect(cluster.ended.map(({ committed, records }) => [committed, records])).toEqual([
    [true, 2],
    [true, 2],
    [false, 1],
  ]);
  expect(cluster.topic("t").partitions[0]!.map(({ value }) => String(value))).toEqual(["a", "b", "c", "d"]);
  expect(terminal.err()).toBe(
    "4 records committed in 2 transactions, 4 B in 0.0 s; 2 aborted\n" +
      "moldau: 1 record failed, the first in line 6: INVALID_RECORD; their transaction was aborted\n",
  );
});

it("with --transactional-id, the whole input is one transaction, aborted by an interruption", async () => {
  const cluster = clusterWithTopic();
  const whole = fakeTerminal(cluster, { stdin: "a\nb\nc" });
  expect(await run(["produce", "t", "--transactional-id", "load", "--output", "json"], whole)).toBe(0);
  expect(JSON.parse(String(whole.out()))).toEqual({ topic: "t", committed: 3, aborted: 0, transactions: 1, bytes: 3 });
  async function* typed(): AsyncGenerator<Uint8Array> {
    yield Buffer.from("one\ntwo\n");
    terminal.interrupt();
    await new Promise(() => undefined);
  }
  const terminal = fakeTerminal(cluster, { stdin: typed() });
  expect(await run(["produce", "t", "--transactional-id", "load"], terminal)).toBe(130);
  expect(cluster.ended.map(({ committed, records }) => [committed, records])).toEqual([
    [true, 3],
    [false, 2],
  ]);
});

it("reports a commit with unknown outcome", async () => {
  const cluster = clusterWithTopic();
  cluster.onCommit = () =>
    Promise.reject(
      Object.assign(new FakeClientError(KafkaError.REQUEST_TIMED_OUT, "call commitTransaction again"), {
        remedy: "again",
        cause: new FakeClientError(KafkaError.REQUEST_TIMED_OUT, "EndTxn: no answer within 30000 ms"),
      }),
    );
  const terminal = fakeTerminal(cluster, { stdin: "a\nb\n" });
  expect(await run(["produce", "t", "--transactional-id", "load"], terminal)).toBe(1);
  expect(terminal.err()).toContain("the outcome of the last 2 records is unknown: EndTxn: no answer within 30000 ms");
  expect(terminal.err()).toContain("moldau txn describe load shows");
});

it.each([
  [["--batch", "5"], "--batch sets the size of transactions and needs --transactional-id"],
  [["--transactional-id", "x", "--acks", "1"], "transactions need --acks all"],
])("refuses %j", async (options, said) => {
  const terminal = fakeTerminal(clusterWithTopic(), { stdin: "a\n" });
  expect(await run(["produce", "t", ...options], terminal)).toBe(2);
  expect(terminal.err()).toContain(said);
});
