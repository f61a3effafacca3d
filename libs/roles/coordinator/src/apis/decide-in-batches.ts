import type { Clock, KafkaErrorCode } from "@moldau/base";
import { LoopTurn } from "@moldau/host";
import { NONE } from "./api";

/**
 * Limits of a batch of partitions and of the bytes of their strings. The records then fit in one batch of the shard's log with the default
 * `max.message.bytes`, and deciding them takes a few milliseconds.
 */
const PARTITIONS_PER_STEP = 1_000;
const TEXT_PER_STEP = 250_000;
/** The clock is checked once for this many partitions. */
const ITEMS_PER_CLOCK_CHECK = 256;

interface TopicOf<P> {
  readonly name: string;
  readonly partitions: readonly P[];
}

export interface Decided {
  readonly partitionIndex: number;
  errorCode: KafkaErrorCode;
}

/** Error codes per partition, in the form of the shards' replies. */
export type AnsweredTopics = readonly {
  readonly partitions?: readonly { readonly errorCode?: number }[] | undefined;
}[];

export interface DecisionSteps<P extends { readonly partitionIndex: number }, T extends TopicOf<P>> {
  /** Returns the error of a partition that is rejected without asking the shard, and otherwise NONE. */
  precheck(topic: T, partition: number): KafkaErrorCode;
  /** Bytes of the partition's record in addition to names. */
  textBytesOf(partition: P): number;
  /**
   * Sends one batch to the shard, and returns the error codes in the order of the request. A single code applies to this batch
   * and to all later ones, which are then not sent.
   */
  decide(batch: T[]): Promise<AnsweredTopics | KafkaErrorCode>;
}

/**
 * Passes the partitions of a request to the group's shard in batches, so that a request with a hundred thousand partitions
 * neither blocks other clients nor exceeds the size of a log batch. Returns the error codes of each topic's partitions, in
 * the order of the request.
 */
export async function decideInBatches<P extends { readonly partitionIndex: number }, T extends TopicOf<P>>(
  clock: Pick<Clock, "monotonicMs">,
  topics: readonly T[],
  { precheck, textBytesOf, decide }: DecisionSteps<P, T>,
): Promise<Decided[][]> {
  const decided: Decided[][] = [];
  let batch: T[] = [];
  let batchResults: Decided[] = [];
  let textBytes = 0;
  let errorOfRest: KafkaErrorCode = NONE;
  const turn = new LoopTurn(clock);

  const decideBatch = async (): Promise<void> => {
    if (batchResults.length === 0) return;
    const answer = errorOfRest === NONE ? await decide(batch) : errorOfRest;
    if (typeof answer === "number") {
      errorOfRest = answer;
      for (const each of batchResults) each.errorCode = answer;
    } else {
      let next = 0;
      for (const { partitions = [] } of answer) {
        for (const { errorCode = NONE } of partitions) batchResults[next++]!.errorCode = errorCode as KafkaErrorCode;
      }
    }
    [batch, batchResults, textBytes] = [[], [], 0];
    if (turn.isOver()) await turn.next();
  };

  let visited = 0;
  for (const topic of topics) {
    const ofTopic: Decided[] = [];
    decided.push(ofTopic);
    let pendingOfTopic: P[] = [];
    const addTopicToBatch = (): void => {
      if (pendingOfTopic.length > 0) batch.push({ ...topic, partitions: pendingOfTopic });
      pendingOfTopic = [];
    };
    for (const partition of topic.partitions) {
      const { partitionIndex } = partition;
      const each = { partitionIndex, errorCode: precheck(topic, partitionIndex) };
      ofTopic.push(each);
      if (each.errorCode === NONE) {
        const addedBytes = topic.name.length + textBytesOf(partition);
        if (batchResults.length >= PARTITIONS_PER_STEP || textBytes + addedBytes > TEXT_PER_STEP) {
          addTopicToBatch();
          await decideBatch();
        }
        pendingOfTopic.push(partition);
        batchResults.push(each);
        textBytes += addedBytes;
      }
      if (++visited % ITEMS_PER_CLOCK_CHECK === 0 && turn.isOver()) await turn.next();
    }
    addTopicToBatch();
  }
  await decideBatch();
  return decided;
}
