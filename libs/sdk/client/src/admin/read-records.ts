import { KafkaError } from "@moldau/base";
import { callTag, type FetchResponse } from "@moldau/protocol";
import type { Admin, IncomingRecord } from "../api";
import { calls } from "../calls";
import { check } from "../client-error";
import { ANSWER_SLACK_MS, type Cluster } from "../cluster";
import { FetchedRecords } from "../consumer/fetched-records";
import { partitionName } from "../topic-partition";
import { byLeader } from "./list-offsets";
import { hasOffsetGaps } from "./offset-gaps";

type Position = Parameters<Admin["readRecords"]>[0];

const ANSWER_BYTES = 16 * 1024 * 1024;
const NO_SESSION_EPOCH = -1;
/** A broker responds without records if their download from remote storage takes more than half a second. */
const DOWNLOAD_ATTEMPTS = 20;

/**
 * Reads the records of one partition from an offset on, without a consumer group. An empty response below the end of the log
 * is fetched again, because the broker may still be downloading the records from tiered storage.
 */
export function readRecords(
  cluster: Cluster,
  at: Position,
  { bytesMax, decompressedBytesMax, isolation }: Parameters<Admin["readRecords"]>[1],
): ReturnType<Admin["readRecords"]> {
  return cluster.retry(async (number) => {
    if (number > 0 || cluster.topic(at.topic) === undefined) await cluster.metadata([at.topic]);
    const [leader] = byLeader(cluster, [at]).keys();
    const isReadCommitted = isolation === "read_committed";
    const isolationLevel = isReadCommitted ? 1 : 0;
    const fetch = async () =>
      (await fetchOnce(cluster, leader!, [at], bytesMax, isolationLevel)).responses[0]?.partitions[0];
    let data = await fetch();
    for (let attempt = 1; attempt < DOWNLOAD_ATTEMPTS && data?.errorCode === KafkaError.NONE; attempt++) {
      const endOffset = isReadCommitted ? data.lastStableOffset : data.highWatermark;
      if (data.records?.length || at.offset >= endOffset) break;
      data = await fetch();
    }
    // A fetch that exceeds a quota is answered without partitions.
    check(`read ${partitionName(at)}`, data?.errorCode ?? KafkaError.THROTTLING_QUOTA_EXCEEDED);
    const bytes = data?.records ?? new Uint8Array();
    const fetched = new FetchedRecords({
      topic: at.topic,
      partition: at.partition,
      bytes,
      fromOffset: at.offset,
      aborted: isReadCommitted ? data?.abortedTransactions : null,
      decompressedBytesMax,
    });
    return { records: each(fetched), nextOffset: fetched.endOffset, hasGaps: hasOffsetGaps(bytes, at.offset) };
  });
}

function* each(fetched: FetchedRecords): Generator<IncomingRecord> {
  for (let record = fetched.read(); record !== undefined; record = fetched.read()) yield record;
}

/** A fetch without a session, which does not wait for records. Traces do not show it as a delivery. */
export async function fetchOnce(
  cluster: Cluster,
  nodeId: number,
  positions: readonly Position[],
  partitionBytesMax: number,
  isolationLevel = 0,
): Promise<FetchResponse> {
  const response = await cluster.call(
    nodeId,
    calls.fetch,
    {
      maxWaitMs: 0,
      minBytes: 0,
      maxBytes: ANSWER_BYTES,
      isolationLevel,
      sessionEpoch: NO_SESSION_EPOCH,
      unknownTags: [callTag("inspection", true)],
      topics: [...Map.groupBy(positions, ({ topic }) => topic)].map(([topic, list]) => ({
        topic,
        topicId: cluster.topic(topic)?.topicId,
        partitions: list.map(({ partition, offset }) => ({
          partition,
          fetchOffset: offset,
          partitionMaxBytes: partitionBytesMax,
        })),
      })),
    },
    { lane: "fetch", timeoutMs: 2 * ANSWER_SLACK_MS },
  );
  check(`fetch from node ${nodeId}`, response.errorCode);
  return response;
}
