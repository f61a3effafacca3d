import { setTimeout as delay } from "node:timers/promises";
import { build as buildHistogram } from "hdr-histogram-js";
import { KafkaError } from "@moldau/base";
import { ApiKey, readFetchResponse, writeFetchRequest } from "@moldau/protocol";
import { batchOf } from "../generator/batches";
import { checkProduced, frameOf, produceFrame, readerOf } from "../generator/requests";
import type { Topic } from "../generator/topics";
import { LoadConnection } from "../kafka-load";

const EVERY_MS = 5;
const FETCH_VERSION = 11;

/** Produces and fetches small batches at a steady rate until `until` settles. Returns the p99 of both. */
export async function steadyCalls(topic: Topic, until: Promise<void>): Promise<{ produceMs: number; fetchMs: number }> {
  const produce = produceFrame(
    topic.name,
    [0],
    batchOf({ recordBytes: 100, batchBytes: 100, codec: "none" }).bytes,
    -1,
  );
  const fetch = frameOf(ApiKey.Fetch, FETCH_VERSION, (writer) => {
    const topics = [{ topic: topic.name, partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 10_000 }] }];
    writeFetchRequest(writer, { maxWaitMs: 0, minBytes: 1, maxBytes: 10_000, topics }, FETCH_VERSION);
  });
  let isOver = false;
  const p99Ms = async (frame: Buffer, check: (response: Buffer) => void): Promise<number> => {
    const times = buildHistogram({ highestTrackableValue: 60_000_000 });
    const connection = await LoadConnection.open([...topic.leaders.keys()][0]!);
    for (let dueMs = performance.now(); !isOver; dueMs += EVERY_MS) {
      const waitMs = dueMs - performance.now();
      if (waitMs > 1) await delay(waitMs);
      const sentMs = performance.now();
      check(await connection.send(frame));
      times.recordValue(Math.round((performance.now() - sentMs) * 1_000));
    }
    connection.close();
    return times.getValueAtPercentile(99) / 1_000;
  };
  const [produceMs, fetchMs] = await Promise.all([
    p99Ms(produce, checkProduced),
    p99Ms(fetch, checkFetched),
    until.finally(() => (isOver = true)),
  ]);
  return { produceMs, fetchMs };
}

function checkFetched(response: Buffer): void {
  const { responses } = readFetchResponse(readerOf(response, ApiKey.Fetch, FETCH_VERSION), FETCH_VERSION);
  const { errorCode } = responses[0]!.partitions[0]!;
  if (errorCode !== KafkaError.NONE) throw new Error(`fetch: error ${errorCode}`);
}
