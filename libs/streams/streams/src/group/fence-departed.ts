// Fences the producers of instances that have left the group, so that the next owners of their tasks can start safely. Each
// instance has a transactional id for its transactions. With at-least-once, it also has that id plus "-results", which only
// gives the non-transactional producer of its results an epoch that can be fenced. `members` are the transactional ids of
// the current members.

import { randomInt } from "node:crypto";
import { setTimeout as delay } from "node:timers/promises";
import { hasCode, KafkaError, timerMs } from "@moldau/base";
import type { Admin, TopicPartitionName } from "@moldau/client";

const RESULTS = "-results";
const FENCE_PAUSE_MS_MAX = 300;

/**
 * Returns an id in the format of Kafka Streams. A random number replaces the thread number, because copies of a state directory
 * have the same process id.
 */
export function newTransactionalId(groupId: string, processId: string): string {
  return `${groupId}-${processId}-${randomInt(2 ** 47)}`;
}

/** With at-least-once, results are not part of a transaction, but their producer id belongs to this transactional id. */
export function resultsIdOf(transactionalId: string): string {
  return transactionalId + RESULTS;
}

function isOfGroup(groupId: string, id: string): boolean {
  return id.startsWith(groupId) && /^-[0-9a-f-]{36}-\d+$/.test(id.slice(groupId.length));
}

function listTransactions(admin: Admin, states: string[]): ReturnType<Admin["listTransactions"]> {
  return admin.listTransactions({ states }).catch((error: unknown) => {
    // Kafka before 3.0 cannot list transactions.
    if (hasCode(error, KafkaError.UNSUPPORTED_VERSION)) return [];
    throw error;
  });
}

/**
 * Aborts the open transactions of instances that are not in the group. Until they end, the successors of those instances cannot restore
 * their tasks. This only saves waiting for the transaction timeout: a departed instance cannot commit anyway (KIP-447). An instance that
 * is fenced by mistake rolls back and continues.
 */
export async function fenceDeparted(admin: Admin, groupId: string, members: ReadonlySet<string>): Promise<void> {
  const open = (await listTransactions(admin, ["Ongoing"])).map(({ transactionalId }) => transactionalId);
  const departed = open.filter((id) => isOfGroup(groupId, id) && !members.has(id));
  await Promise.all(departed.map((id) => admin.fenceProducer(id)));
}

/**
 * Resolves when `partitions` reject the at-least-once results of instances that are not in the group, however long the network has delayed
 * them. The id of such an instance is Empty until it is fenced, and CompleteAbort afterwards. An instance that is fenced by mistake
 * continues with a new epoch.
 */
export async function fenceResultsOfDeparted(
  admin: Admin,
  group: { readonly groupId: string; members(): readonly string[] },
  partitions: readonly TopicPartitionName[],
  signal: AbortSignal,
): Promise<void> {
  for (;;) {
    const unfenced = (await listTransactions(admin, ["Empty", "Ongoing", "PrepareAbort"])).filter((each) => {
      const owner = each.transactionalId.slice(0, -RESULTS.length);
      return (
        each.transactionalId.endsWith(RESULTS) && isOfGroup(group.groupId, owner) && !group.members().includes(owner)
      );
    });
    if (unfenced.length === 0) return;
    const toFence = unfenced.filter(({ state }) => state !== "PrepareAbort");
    const hasCollided = await Promise.all(
      toFence.map((each) => admin.fenceProducer(each.transactionalId, { partitions })),
    ).then(
      () => false,
      (error: unknown) => {
        // Another successor is fencing the same instance.
        if (hasCode(error, KafkaError.PRODUCER_FENCED, KafkaError.INVALID_PRODUCER_EPOCH, KafkaError.INVALID_TXN_STATE))
          return true;
        throw error;
      },
    );
    await delay(timerMs(hasCollided ? randomInt(FENCE_PAUSE_MS_MAX) : 10), undefined, { signal });
  }
}
