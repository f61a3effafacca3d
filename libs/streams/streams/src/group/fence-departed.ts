import { randomInt } from "node:crypto";
import { hasCode, KafkaError } from "@moldau/base";
import type { Admin } from "@moldau/client";

/** Java's form, with a random number in place of a thread's, because copies of a state directory have the same process id. */
export function newTransactionalId(groupId: string, processId: string): string {
  return `${groupId}-${processId}-${randomInt(2 ** 47)}`;
}

/**
 * Aborts the open transactions of instances that are not in the group. Until they end, the successors of those instances cannot restore
 * their tasks. This only saves waiting for the transaction timeout: a departed instance cannot commit anyway (KIP-447). An instance that
 * is fenced by mistake rolls back and continues.
 */
export async function fenceDeparted(admin: Admin, groupId: string, members: ReadonlySet<string>): Promise<void> {
  const open = await admin.listTransactions({ states: ["Ongoing"] }).catch((error: unknown) => {
    // Kafka before 3.0 cannot list transactions.
    if (hasCode(error, KafkaError.UNSUPPORTED_VERSION)) return [];
    throw error;
  });
  const isOfGroup = (id: string): boolean =>
    id.startsWith(groupId) && /^-[0-9a-f-]{36}-\d+$/.test(id.slice(groupId.length));
  const departed = open.map(({ transactionalId }) => transactionalId).filter((id) => isOfGroup(id) && !members.has(id));
  await Promise.all(departed.map((id) => admin.fenceProducer(id)));
}
