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
  /** NONE if the shard has to decide about the partition, otherwise its error. */
  judge(topic: T, partition: number): KafkaErrorCode;
  /** Bytes of the partition's record in addition to names. */
  textOf(partition: P): number;
  /**
   * Sends one batch to the shard, and returns the error codes in the order of the request. A single code applies to this batch
   * and to all later ones, which are then not sent.
   */
  decide(portion: T[]): Promise<AnsweredTopics | KafkaErrorCode>;
}

/**
 * Splits a request about many partitions into batches, so that a request with a hundred thousand partitions neither blocks other clients
 * nor exceeds the size of a log batch. Returns the partitions of each topic, in the order of the request.
 */
export async function decideInBatches<P extends { readonly partitionIndex: number }, T extends TopicOf<P>>(
  clock: Pick<Clock, "monotonicMs">,
  topics: readonly T[],
  { judge, textOf, decide }: DecisionSteps<P, T>,
): Promise<Decided[][]> {
  const decided: Decided[][] = [];
  let portion: T[] = [];
  let asked: Decided[] = [];
  let textBytes = 0;
  let refused: KafkaErrorCode = NONE;
  const turn = new LoopTurn(clock);

  const decidePortion = async (): Promise<void> => {
    if (asked.length === 0) return;
    const answer = refused === NONE ? await decide(portion) : refused;
    if (typeof answer === "number") {
      refused = answer;
      for (const each of asked) each.errorCode = answer;
    } else {
      let next = 0;
      for (const { partitions = [] } of answer) {
        for (const { errorCode = NONE } of partitions) asked[next++]!.errorCode = errorCode as KafkaErrorCode;
      }
    }
    [portion, asked, textBytes] = [[], [], 0];
    if (turn.isOver()) await turn.next();
  };

  let looked = 0;
  for (const topic of topics) {
    const ofTopic: Decided[] = [];
    decided.push(ofTopic);
    let some: P[] = [];
    const take = (): void => {
      if (some.length > 0) portion.push({ ...topic, partitions: some });
      some = [];
    };
    for (const partition of topic.partitions) {
      const { partitionIndex } = partition;
      const each = { partitionIndex, errorCode: judge(topic, partitionIndex) };
      ofTopic.push(each);
      if (each.errorCode === NONE) {
        const more = topic.name.length + textOf(partition);
        if (asked.length >= PARTITIONS_PER_STEP || textBytes + more > TEXT_PER_STEP) {
          take();
          await decidePortion();
        }
        some.push(partition);
        asked.push(each);
        textBytes += more;
      }
      if (++looked % ITEMS_PER_CLOCK_CHECK === 0 && turn.isOver()) await turn.next();
    }
    take();
  }
  await decidePortion();
  return decided;
}
