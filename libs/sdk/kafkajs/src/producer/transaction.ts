import { KafkaClientError } from "@moldau/client";
import type { Transaction } from "../api";
import { ensure, readOffsets } from "../arguments";
import type { Session } from "../session";
import type { Dispatcher } from "./dispatcher";
import { readSend, senderOf } from "./read-send";

/** Begins a transaction. `onEnd` is called when the producer may begin the next one. */
export async function beginTransaction(
  session: Session,
  dispatcher: Dispatcher,
  transactionalId: string,
  onEnd: () => void,
): Promise<Transaction> {
  const producer = dispatcher.transactional(transactionalId);
  // An unconfirmed abort is retried first. An unconfirmed commit is not, because the program takes that transaction to have
  // failed, and repeats its work.
  if (dispatcher.isAbortPending) await producer.abortTransaction();
  dispatcher.isAbortPending = false;
  await producer.beginTransaction();
  let isActive = true;
  let isEnding = false;
  /** Queues `sendOffsets`, `commit` and `abort`, because the client runs one operation at a time. */
  let operations: Promise<unknown> = Promise.resolve();
  /** The sends that `commit` and `abort` wait for. The client does not know those that still wait for metadata. */
  const sends = new Set<Promise<unknown>>();

  const ensureActive = () => ensure(isActive, "Cannot continue to use transaction once ended");

  function inTurn(operation: () => Promise<void>): Promise<void> {
    const done = operations.then(ensureActive).then(operation);
    operations = done.catch(() => undefined);
    return done.catch(session.rethrow);
  }

  function end(): void {
    isActive = false;
    onEnd();
  }

  return {
    ...senderOf(async (batch) => {
      ensureActive();
      ensure(!isEnding, "The transaction takes no messages after commit or abort was called");
      const send = readSend(batch, { isIdempotent: true });
      // The async wrapper turns a synchronous throw into a rejection, which then also fails the commit.
      const sent = (async () => dispatcher.send(send, producer))();
      sends.add(sent);
      const results = await sent.catch(session.rethrow);
      // A failed send stays in the set, and makes the commit fail.
      sends.delete(sent);
      return results;
    }),
    sendOffsets: (given) =>
      inTurn(async () => {
        const { consumerGroupId: groupId, topics } = given;
        ensure(groupId, `Invalid consumerGroupId ${groupId}`);
        const offsets = readOffsets({ topics });
        if (offsets.length > 0) await producer.sendOffsetsToTransaction(offsets, { groupId });
        for (const listener of session.context.offsetListeners) listener(groupId, offsets);
      }),
    commit: () =>
      inTurn(async () => {
        isEnding = true;
        await Promise.all(sends);
        await producer.commitTransaction();
        end();
      }),
    abort: () =>
      inTurn(async () => {
        isEnding = true;
        // Unawaited sends would otherwise end as unhandled rejections, or join the next transaction.
        await Promise.allSettled(sends);
        await producer.abortTransaction().catch((error: unknown) => {
          const remedy = error instanceof KafkaClientError ? error.remedy : undefined;
          dispatcher.isAbortPending = remedy === "again";
          if (remedy === "again" || remedy === "close") end();
          throw error;
        });
        end();
      }),
    isActive: () => isActive,
  };
}
