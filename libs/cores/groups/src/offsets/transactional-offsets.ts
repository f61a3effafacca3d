import { KafkaError, type KafkaErrorCode } from "@moldau/base";
import type { CallId } from "@moldau/shards";
import { checkOffsetCommit, decideOffsets } from "./commit-offsets";
import type { GroupCalls } from "../group-calls";
import type { GroupState } from "../group-state";
import type { Step } from "../step";

/** Since this `transaction.version`, markers have a higher epoch than the records of their transaction (KIP-890). */
const EPOCH_BUMPS_FROM_VERSION = 2;
/** Producers treat GROUP_ID_NOT_FOUND and STALE_MEMBER_EPOCH as fatal in earlier versions of TxnOffsetCommit (KIP-1319). */
const MEMBER_EPOCH_ERRORS_FROM_VERSION = 6;

/**
 * Called before a TxnOffsetCommit is verified at the transaction's coordinator. If the transaction already has offsets in this
 * shard (`ongoing`), no verification is needed. Otherwise it returns a guard: a token that the commit must present, and that
 * becomes invalid if the transaction's marker arrives during the verification.
 */
export function guardTransaction(
  state: GroupState,
  call: CallId,
  { producerId, producerEpoch }: GroupCalls["guardTransaction"]["ask"],
  step: Step,
): void {
  const ongoing = state.pending.epochOf(producerId) === producerEpoch;
  const guard = ongoing ? "" : state.guards.take(producerId, step.nowMs);
  step.answer("guardTransaction", call, { ongoing, guard });
}

/**
 * TxnOffsetCommit, versions 0–6: offsets that count once their transaction is committed. Since v3 the request has a member and generation,
 * which are checked.
 * Source: OffsetMetadataManager.commitTransactionalOffset (KIP-98, KIP-447).
 */
export function commitTransactionalOffsets(
  state: GroupState,
  call: CallId,
  { body, apiVersion, guard }: GroupCalls["commitTransactionalOffsets"]["ask"],
  step: Step,
): void {
  const { groupId, producerId, producerEpoch, generationId, memberId, groupInstanceId } = body;
  let refusal = checkTransaction(state, producerId, producerEpoch, guard);
  if (refusal === KafkaError.NONE) {
    refusal = checkOffsetCommit(state, groupId, {
      generation: generationId,
      memberId,
      groupInstanceId,
      topics: body.topics,
      transactional: true,
      apiVersion: -1,
      groupIdNotFound: KafkaError.GROUP_ID_NOT_FOUND,
    });
    const isNewError = refusal === KafkaError.GROUP_ID_NOT_FOUND || refusal === KafkaError.STALE_MEMBER_EPOCH;
    if (isNewError && apiVersion < MEMBER_EPOCH_ERRORS_FROM_VERSION) refusal = KafkaError.ILLEGAL_GENERATION;
  }
  const topics = body.topics.map(({ name, partitions }) => ({
    name,
    partitions: decideOffsets(state, { groupId, topic: name, expireTimestampMs: -1 }, partitions, refusal, step, {
      producerId,
      producerEpoch,
    }),
  }));
  step.answer("commitTransactionalOffsets", call, { topics });
}

function checkTransaction(state: GroupState, producerId: number, producerEpoch: number, guard: string): KafkaErrorCode {
  const openEpoch = state.pending.epochOf(producerId);
  if (openEpoch === producerEpoch) return KafkaError.NONE;
  if (openEpoch !== undefined && openEpoch > producerEpoch) return KafkaError.INVALID_PRODUCER_EPOCH;
  // Without a valid guard, the marker was written during the verification.
  return state.guards.holds(producerId, guard) ? KafkaError.NONE : KafkaError.INVALID_TXN_STATE;
}

/**
 * Writes the marker that ends a producer's transaction in this shard, even if the transaction has no offsets here, because readers of the
 * log may wait for it. INVALID_PRODUCER_EPOCH for a late marker: a newer transaction is open.
 * Source: GroupCoordinatorService.completeTransaction, ProducerAppendInfo.appendEndTxnMarker.
 */
export function endTransaction(
  state: GroupState,
  call: CallId,
  ask: GroupCalls["endTransaction"]["ask"],
  step: Step,
): void {
  const { producerId, producerEpoch, coordinatorEpoch, commit, transactionVersion, idleMs } = ask;
  const openEpoch = state.pending.epochOf(producerId);
  const isFenced =
    openEpoch !== undefined &&
    (transactionVersion >= EPOCH_BUMPS_FROM_VERSION ? producerEpoch <= openEpoch : producerEpoch < openEpoch);
  // With `idleMs`, the marker may only end a transaction that has committed no offset for that long.
  const late = isFenced || (idleMs !== undefined && state.pending.hasCommitAfter(producerId, step.nowMs - idleMs));
  if (!late) step.record({ kind: "marker", producerId, producerEpoch, coordinatorEpoch, commit });
  step.answer("endTransaction", call, late ? KafkaError.INVALID_PRODUCER_EPOCH : KafkaError.NONE);
}
