import type { IncomingRecord, OutgoingRecord } from "./api";
import { json, text, typed, typedProducer } from "./serialization";

interface Order {
  id: number;
}
const context = { signal: new AbortController().signal };
const incoming = (value: string | null): IncomingRecord => ({
  topic: "orders",
  partition: 2,
  offset: 5,
  timestampMs: 0,
  key: Buffer.from("ada"),
  value: value === null ? null : Buffer.from(value),
  headers: [],
});

it("a handler gets keys and values of its types, and null for a deleted key", async () => {
  const seen: [string | null, Order | null][] = [];
  const handle = typed({ key: text, value: json<Order | null>() }, ({ key, value }) => void seen.push([key, value]));
  await handle(incoming('{"id":1}'), context);
  await handle(incoming(null), context);
  expect(seen).toEqual([
    ["ada", { id: 1 }],
    ["ada", null],
  ]);
});

it("what cannot be read is a failure that names the record", async () => {
  const handle = typed({ value: json<Order>() }, () => undefined);
  await expect(Promise.resolve(handle(incoming("<xml/>"), context))).rejects.toThrow(
    "orders-2 at offset 5: the value cannot be read",
  );
});

it("text is exact in both directions, or rejected", () => {
  const place = { topic: "orders", isKey: false };
  expect(text.deserialize(Buffer.from("\ufeffa\ufffd"), place)).toBe("\ufeffa\ufffd");
  expect(() => text.deserialize(Buffer.from("é", "latin1"), place)).toThrow("not UTF-8");
  expect(() => text.serialize("a\ud83d", place)).toThrow("lone surrogate");
});

it("a record waits during an outage of its deserializer", async () => {
  const warn = jest.spyOn(process, "emitWarning").mockImplementation(() => {});
  const deserialize = jest.fn().mockRejectedValueOnce({ retriable: true, message: "down" }).mockResolvedValue("read");
  const handle = jest.fn();
  await typed({ value: { ...text, deserialize } }, handle)(incoming("x"), context);
  expect([handle.mock.calls, warn.mock.calls.length]).toMatchObject([[[{ value: "read" }, {}]], 1]);
  warn.mockRestore();
});

it("a producer writes them", async () => {
  const sent: OutgoingRecord[] = [];
  const producer = { send: (record: OutgoingRecord) => Promise.resolve({ partition: 0, offset: sent.push(record) }) };
  const orders = typedProducer(producer, { topic: "orders", key: text, value: json<Order | null>() });
  await orders.send({ key: "ada", value: { id: 1 }, partition: 3 });
  await orders.send({ key: "ada", value: null });
  expect(sent).toEqual([
    { topic: "orders", key: "ada", value: '{"id":1}', partition: 3 },
    { topic: "orders", key: "ada", value: null },
  ]);
});

it("records keep their order while serializers wait or fail", async () => {
  const sent: unknown[] = [];
  const producer = { send: ({ value }: OutgoingRecord) => Promise.resolve({ partition: 0, offset: sent.push(value) }) };
  const serialize = async (value: string | null) => {
    if (value === "slow") await new Promise(setImmediate);
    if (value === "wrong") throw new Error("refused");
    return value;
  };
  const orders = typedProducer(producer, { topic: "orders", value: { ...text, serialize } });
  const outcomes = await Promise.allSettled(["slow", "wrong", null].map((value) => orders.send({ value })));
  expect(outcomes.map(({ status }) => status)).toEqual(["fulfilled", "rejected", "fulfilled"]);
  expect(sent).toEqual(["slow", null]);
});

it("undefined does not become null by way of a serializer", async () => {
  const send = jest.fn();
  const value = { ...text, serialize: (given: string | null) => given ?? null };
  const producer = typedProducer({ send }, { topic: "orders", value });
  await expect(producer.send({ value: undefined as never })).rejects.toThrow("send null");
  expect(send).not.toHaveBeenCalled();
});
