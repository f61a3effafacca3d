import type { DeadLetterEvent, ShareAcknowledgeEvent, ShareDeliveryEvent } from "../events";
import type { Checker } from "../findings";
import { type History, isAcked, isPromised } from "../history";

/** What one share group did with one record. */
interface Job {
  readonly name: string;
  readonly deliveries: ShareDeliveryEvent[];
  readonly acknowledgements: ShareAcknowledgeEvent[];
  readonly deadLetters: DeadLetterEvent[];
}

function jobName({ group, partition }: { group: string; partition: string }, offset: number): string {
  return `offset ${offset} of ${partition} in group ${group}`;
}

function jobsOf({ events }: History): Map<string, Job> {
  const jobs = new Map<string, Job>();
  const jobOf = (name: string): Job => {
    if (!jobs.has(name)) jobs.set(name, { name, deliveries: [], acknowledgements: [], deadLetters: [] });
    return jobs.get(name)!;
  };
  for (const event of events) {
    if (event.type === "share-delivery") {
      for (const [offset] of event.records) jobOf(jobName(event, offset)).deliveries.push(event);
    } else if (event.type === "share-acknowledge") {
      for (const offset of event.offsets) jobOf(jobName(event, offset)).acknowledgements.push(event);
    } else if (event.type === "dead-letter") jobOf(jobName(event, event.offset)).deadLetters.push(event);
  }
  return jobs;
}

/**
 * Until when the consumer certainly had a right to the record. A session can end without its client knowing, so the proof is a later
 * acknowledgement that got a response in the session: the right lasts until that was sent, or until the lock could have expired.
 */
function heldUntilMs({ deliveries, acknowledgements }: Job, delivery: ShareDeliveryEvent): number {
  const { consumer, lockMs, endMs } = delivery;
  const nextMs = Math.min(
    ...deliveries.filter((each) => each.consumer === consumer && each.endMs > endMs).map((each) => each.endMs),
  );
  const own = acknowledgements.filter(
    (each) => each.consumer === consumer && each.invokeMs >= endMs && each.invokeMs < nextMs,
  );
  let lockEndMs = delivery.invokeMs + lockMs;
  let provenMs = endMs;
  let givenUpMs = Infinity;
  for (const { kind, invokeMs, outcome } of own.sort((a, b) => a.invokeMs - b.invokeMs)) {
    if (kind !== "renew") givenUpMs = Math.min(givenUpMs, invokeMs);
    if (outcome.kind === "unknown") continue;
    provenMs = invokeMs;
    if (kind === "renew" && outcome.kind === "acked" && outcome.endMs < lockEndMs) lockEndMs = invokeMs + lockMs;
  }
  return Math.min(lockEndMs, provenMs, givenUpMs);
}

/** One leader never gives a record to a second consumer while the first one holds it. */
export const shareTwoHolders: Checker = (history, findings) => {
  for (const job of jobsOf(history).values()) {
    const known = job.deliveries.filter(({ leaderEpoch }) => leaderEpoch !== undefined);
    findings.checked += known.length;
    if (known.length < 2) continue;
    const holdings = known.map((delivery) => ({ delivery, untilMs: heldUntilMs(job, delivery) }));
    for (const first of holdings) {
      for (const second of holdings) {
        const [a, b] = [first.delivery, second.delivery];
        if (a.consumer === b.consumer || a.leaderEpoch !== b.leaderEpoch || b.endMs < a.endMs) continue;
        // If the fetches overlap, the second consumer may have had the record first.
        const isLater = a.endMs <= b.invokeMs || b.endMs < second.untilMs;
        if (isLater && b.endMs < first.untilMs) {
          findings.violation(`${b.consumer} got ${job.name} while ${a.consumer} held it`, a, b);
        }
      }
    }
  }
};

/** A fetch that begins after an accept was confirmed does not get the record, whichever leader serves it. */
export const shareReturnedAfterAccept: Checker = (history, findings) => {
  for (const { name, deliveries, acknowledgements } of jobsOf(history).values()) {
    for (const accept of acknowledgements) {
      const { kind, outcome } = accept;
      if (kind !== "accept" || outcome.kind !== "acked") continue;
      findings.checked++;
      const again = deliveries.find(({ invokeMs }) => invokeMs > outcome.endMs);
      if (again)
        findings.violation(`${again.consumer} got ${name} after ${accept.consumer} had accepted it`, accept, again);
    }
  }
};

/** Every acknowledged record ends accepted or as a dead letter. An accept with an unknown outcome counts. */
export const shareLostJob: Checker = (history, findings) => {
  const drains = history.events.filter((event) => event.type === "share-drained");
  if (drains.length === 0) return;
  const jobs = jobsOf(history);
  for (const drained of drains) {
    const { group, partitions, isolation, completed, detail } = drained;
    findings.checked++;
    if (!completed) {
      findings.violation(`share group ${group} did not finish its records: ${detail ?? "time was up"}`, drained);
      continue;
    }
    for (const partition of partitions) {
      const { sends, uncleanlyLed } = history.partition(partition);
      for (const send of uncleanlyLed ? [] : sends) {
        if (!isAcked(send) || (isolation === "read_committed" && !isPromised(history, send))) continue;
        findings.checked++;
        const name = jobName({ group, partition }, send.outcome.offset);
        const job = jobs.get(name);
        if (job !== undefined && (job.deadLetters.length > 0 || mayBeAccepted(job))) continue;
        findings.violation(
          `${name} (${send.value}) was neither accepted nor written as a dead letter`,
          send,
          ...(job?.deliveries ?? []),
        );
      }
    }
  }
};

/** A known outcome replaces the `unknown` that was recorded before the same acknowledgement was sent. */
function mayBeAccepted({ acknowledgements }: Job): boolean {
  const accepts = acknowledgements.filter(({ kind }) => kind === "accept");
  const failed = accepts.filter(({ outcome }) => outcome.kind === "not-held");
  return accepts.some(
    ({ consumer, invokeMs }) => !failed.some((each) => each.consumer === consumer && each.invokeMs === invokeMs),
  );
}

/** A delivered record has the offset that its producer was given, and under read_committed its transaction was not aborted. */
export const shareAbortedDelivery: Checker = (history, findings) => {
  const committed = new Set(
    history.events.flatMap((event) =>
      event.type === "share-drained" && event.isolation === "read_committed" ? [event.group] : [],
    ),
  );
  for (const event of history.events) {
    if (event.type !== "share-delivery") continue;
    const { sendOf, uncleanlyLed } = history.partition(event.partition);
    for (const [offset, value] of event.records) {
      const send = sendOf.get(value);
      if (send === undefined) continue;
      findings.checked++;
      const what = `${event.consumer} got ${value} as ${jobName(event, offset)}`;
      if (committed.has(event.group) && history.isCommitted(send) === false) {
        findings.violation(`${what}, but its transaction was aborted`, event, send);
      } else if (send.idempotent && !uncleanlyLed && isAcked(send) && send.outcome.offset !== offset) {
        findings.violation(`${what}, but it was written at offset ${send.outcome.offset}`, event, send);
      }
    }
  }
};
