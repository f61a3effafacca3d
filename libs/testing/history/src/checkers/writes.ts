import type { HistoryEvent, SendEvent, Value } from "../events";
import type { Checker } from "../findings";
import { isAcked, isPromised, type AckedSend } from "../history";

/**
 * A record was acknowledged, is below the highest offset read, and was never read. Below the lowest position of any poll nothing
 * is reported, because no consumer looked there (unlike in Jepsen).
 */
export const lostWrite: Checker = (history, findings) => {
  for (const partition of history.promising()) {
    const { highestRead, lowestPosition, readBy, name } = partition;
    for (const send of partition.sends) {
      if (!isPromised(history, send)) continue;
      const { offset } = send.outcome;
      if (offset < lowestPosition || offset > highestRead) continue;
      findings.checked++;
      if (readBy.has(send.value)) continue;
      findings.violation(
        `${name}: ${send.value} was acknowledged at offset ${offset} and never read, although consumers read up to ${highestRead}`,
        send,
        partition.polls.find((poll) => poll.position <= offset && (poll.records.at(-1)?.[0] ?? -1) >= offset),
      );
    }
  }
};

/** After all faults have ended, every acknowledged record must become visible: reports those above the highest offset read. */
export const unseenAfterHeal: Checker = (history, findings) => {
  const finalReads = history.events.filter((event) => event.type === "final-reads").at(-1);
  if (finalReads === undefined) return;
  findings.checked++;
  if (!finalReads.completed) {
    findings.violation(`the final reads did not complete: ${finalReads.detail ?? "no reason given"}`, finalReads);
    return;
  }
  for (const partition of history.promising()) {
    for (const send of partition.sends) {
      if (!isPromised(history, send)) continue;
      findings.checked++;
      if (send.outcome.offset <= partition.highestRead || partition.readBy.has(send.value)) continue;
      findings.violation(
        `${partition.name}: ${send.value} was acknowledged at offset ${send.outcome.offset} and was not read by the final reads, which ended at ${partition.highestRead}`,
        send,
        finalReads,
      );
    }
  }
};

/**
 * Two values at one offset. Records that are acknowledged by all replicas, or read by a consumer, are below the high watermark
 * and must never change.
 */
export const inconsistentOffsets: Checker = (history, findings) => {
  for (const partition of history.promising()) {
    const at = new Map<number, { value: Value; event: HistoryEvent }>();
    const seen = (offset: number, value: Value, event: HistoryEvent): void => {
      const before = at.get(offset);
      if (before === undefined) at.set(offset, { value, event });
      else if (before.value !== value) {
        findings.violation(
          `${partition.name}: offset ${offset} holds ${before.value} and ${value}`,
          before.event,
          event,
        );
      }
    };
    for (const send of partition.sends) if (isAcked(send)) seen(send.outcome.offset, send.value, send);
    for (const poll of partition.polls) for (const [offset, value] of poll.records) seen(offset, value, poll);
    findings.checked += at.size;
  }
};

/** One value of an idempotent producer at two offsets. */
export const duplicate: Checker = (history, findings) => {
  for (const partition of history.promising()) {
    const places = new Map<Value, { offset: number; event: HistoryEvent }>();
    const seen = (offset: number, value: Value, event: HistoryEvent): void => {
      const before = places.get(value);
      if (before === undefined) places.set(value, { offset, event });
      else if (before.offset !== offset && partition.sendOf.get(value)?.idempotent === true) {
        findings.violation(
          `${partition.name}: ${value} of an idempotent producer is at offset ${before.offset} and at ${offset}`,
          before.event,
          event,
        );
      }
    };
    for (const send of partition.sends) if (isAcked(send)) seen(send.outcome.offset, send.value, send);
    for (const poll of partition.polls) for (const [offset, value] of poll.records) seen(offset, value, poll);
    findings.checked += places.size;
  }
};

/**
 * Offsets must follow the order of sends: the order of invocation within an idempotent producer, and real-time order between any
 * two sends if one was acknowledged before the other was invoked. This also finds acknowledged records that were overwritten
 * without being read. (A producer without idempotence may reorder in-flight records.)
 */
export const nonmonotonicSend: Checker = (history, findings) => {
  for (const partition of history.promising()) {
    const acked = partition.sends.filter(isAcked);
    findings.checked += acked.length;
    const byProducer = new Map<string, AckedSend[]>();
    for (const send of acked) {
      if (!send.idempotent) continue;
      const before = byProducer.get(send.producer);
      if (before === undefined) byProducer.set(send.producer, [send]);
      else before.push(send);
    }
    const complain = (earlier: AckedSend, later: AckedSend): void =>
      findings.violation(
        `${partition.name}: ${later.value} was sent after ${earlier.value} (${earlier.producer} ${earlier.sequence}, ` +
          `${later.producer} ${later.sequence}) and is at offset ${later.outcome.offset}, not above ${earlier.outcome.offset}`,
        earlier,
        later,
      );
    for (const sends of byProducer.values()) {
      sends.sort((a, b) => a.sequence - b.sequence);
      for (let i = 1; i < sends.length; i++) {
        if (sends[i]!.outcome.offset <= sends[i - 1]!.outcome.offset) complain(sends[i - 1]!, sends[i]!);
      }
    }
    // For real time: go through the sends by invocation, with the highest offset of those that had already ended.
    const byInvocation = [...acked].sort((a, b) => a.invokeMs - b.invokeMs);
    const byEnd = [...acked].sort((a, b) => a.outcome.endMs - b.outcome.endMs);
    let highest: AckedSend | undefined;
    let ended = 0;
    for (const send of byInvocation) {
      for (; ended < byEnd.length && byEnd[ended]!.outcome.endMs < send.invokeMs; ended++) {
        if (highest === undefined || byEnd[ended]!.outcome.offset > highest.outcome.offset) highest = byEnd[ended]!;
      }
      if (highest === undefined || send.outcome.offset > highest.outcome.offset) continue;
      if (isSameOrder(highest, send)) continue;
      complain(highest, send);
    }
  }
};

/** Both from one idempotent producer: already reported by sequence number. */
function isSameOrder(a: SendEvent, b: SendEvent): boolean {
  return a.idempotent && b.idempotent && a.producer === b.producer;
}
