import { KafkaError, type KafkaErrorCode, kafkaErrorName, nearestSafeInteger } from "@moldau/base";
import type { GroupOffset } from "@moldau/mirror";
import {
  ApiKey,
  type OffsetFetchResponse,
  readAlterShareGroupOffsetsResponse,
  readDescribeShareGroupOffsetsResponse,
  readFindCoordinatorResponse,
  readListGroupsResponse,
  readOffsetCommitResponse,
  readOffsetDeleteResponse,
  readOffsetFetchResponse,
  writeAlterShareGroupOffsetsRequest,
  writeDescribeShareGroupOffsetsRequest,
  writeFindCoordinatorRequest,
  writeListGroupsRequest,
  writeOffsetCommitRequest,
  writeOffsetDeleteRequest,
  writeOffsetFetchRequest,
} from "@moldau/protocol";
import { callOf } from "../calls";
import { MirrorError } from "../mirror-error";

export const groupCalls = {
  findCoordinator: callOf(ApiKey.FindCoordinator, writeFindCoordinatorRequest, readFindCoordinatorResponse),
  list: callOf(ApiKey.ListGroups, writeListGroupsRequest, readListGroupsResponse, { max: 5 }),
  // Earlier versions name one group. Later ones have topic ids, which differ between the clusters.
  fetch: callOf(ApiKey.OffsetFetch, writeOffsetFetchRequest, readOffsetFetchResponse, { min: 8, max: 9 }),
  commit: callOf(ApiKey.OffsetCommit, writeOffsetCommitRequest, readOffsetCommitResponse, { max: 9 }),
  delete: callOf(ApiKey.OffsetDelete, writeOffsetDeleteRequest, readOffsetDeleteResponse),
  // Version 1 adds the lag, for which the coordinator calls each leader.
  fetchShare: callOf(
    ApiKey.DescribeShareGroupOffsets,
    writeDescribeShareGroupOffsetsRequest,
    readDescribeShareGroupOffsetsResponse,
    { max: 0 },
  ),
  commitShare: callOf(
    ApiKey.AlterShareGroupOffsets,
    writeAlterShareGroupOffsetsRequest,
    readAlterShareGroupOffsetsResponse,
  ),
};

interface Result {
  readonly errorCode: number;
}

/** The first error of a response, its topics or their partitions. */
export function errorIn(
  { errorCode = KafkaError.NONE }: Partial<Result>,
  topics: readonly (Partial<Result> & { readonly partitions?: readonly Result[] })[],
): number {
  const results = [{ errorCode }, ...topics, ...topics.flatMap(({ partitions = [] }) => partitions)];
  return results.find((each) => each.errorCode)?.errorCode ?? KafkaError.NONE;
}

export function coordinatorError(errorCode: number): MirrorError {
  return new MirrorError(
    `this cluster's coordinator returned ${kafkaErrorName(errorCode)}`,
    errorCode as KafkaErrorCode,
  );
}

export function offsetsIn({ topics }: OffsetFetchResponse["groups"][number]): GroupOffset[] {
  return topics
    .flatMap(({ name: topic, partitions }) =>
      partitions.map(({ partitionIndex: partition, committedOffset, metadata }) => {
        return { topic, partition, offset: nearestSafeInteger(committedOffset), metadata: metadata ?? "" };
      }),
    )
    .filter(isCommitted);
}

export function isCommitted({ offset }: GroupOffset): boolean {
  return offset >= 0;
}

/** Whether a group in this state of ListGroups has members. */
export function isActiveState(state: string): boolean {
  return state !== "Empty" && state !== "Dead";
}
