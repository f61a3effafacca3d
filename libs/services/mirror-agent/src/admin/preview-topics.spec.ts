import { buildBatch } from "@moldau/record-batch";
import { remedied } from "@moldau/e2e-support";
import type { Source, TopicAtSource } from "../source/source";
import { formatNotes } from "./preview-topics";

/** One message without a key or a value: offset, size, CRC, magic, attributes, a timestamp from magic 1 on, and two lengths. */
function messageSet(magic: 0 | 1): Buffer {
  const bytes = Buffer.alloc(26 + 8 * magic);
  bytes.writeInt32BE(bytes.length - 12, 8);
  bytes[16] = magic;
  return bytes.fill(0xff, bytes.length - 8);
}

test("names the topics that begin with an old message format, and the partitions that could not be read", async () => {
  const batch = buildBatch({ records: [{ key: null, value: null, timestamp: 0 }] });
  const logs: Record<string, (Uint8Array | "empty" | "down")[]> = {
    v0: [messageSet(0)],
    v1: [batch, messageSet(1)],
    v2: [batch, "empty", "down"],
  };
  const topic = (name: string) =>
    ({ name, partitions: logs[name]!.map(() => ({ leaderId: 1 })) }) as unknown as TopicAtSource;
  const source = {
    topic,
    isMoldau: () => Promise.resolve(false),
    offsets: (all: { topic: string; partition: number }[], at: string) =>
      Promise.resolve(all.map(({ topic, partition }) => Number(at === "end" && logs[topic]![partition] !== "empty"))),
    client: {
      request(
        _target: unknown,
        _call: unknown,
        { topics: [asked] }: { topics: [{ topic: string; partitions: [{ partition: number }] }] },
      ) {
        const records = logs[asked.topic]![asked.partitions[0].partition];
        if (typeof records === "string") return Promise.reject(new Error(records));
        return Promise.resolve({ responses: [{ partitions: [{ errorCode: 0, records }] }] });
      },
    },
  } as unknown as Source;
  expect(await formatNotes(source, Object.keys(logs).map(topic))).toMatchObject([
    { level: "warning", message: expect.stringMatching(/will stop copying their partitions: v0(,| and) v1\./) },
    { level: "info", message: "The message format of v2-2 was not checked." },
  ]);
  await remedied(
    "old-message-format",
    () => formatNotes(source, Object.keys(logs).map(topic)),
    () => Object.assign(logs, { v0: [batch], v1: [batch, batch] }),
  );
});
