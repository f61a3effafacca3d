import { KafkaError, kafkaErrorName } from "@moldau/base";
import type { IsrChangeResult } from "@moldau/contracts";
import type { RoleContext } from "@moldau/host";
import type { IsrResponse, IsrProposal } from "@moldau/partition";
import type { HostedPartition } from "../partitions/hosted-partition";
import type { NodeRegistration } from "@moldau/host";

const CALL_TIMEOUT_MS = 10_000;
/** Delay after a rejection or a failed call, so that the metadata can catch up. */
const RETRY_MS = 200;
/** The most changes in one request. The controller makes no other decision meanwhile. */
const CHANGES_MAX = 2_000;
/** After these errors, the change was certainly not made. Source: handleAlterPartitionError. */
const REFUSALS: ReadonlySet<number> = new Set([
  KafkaError.INELIGIBLE_REPLICA,
  KafkaError.OPERATION_NOT_ATTEMPTED,
  KafkaError.INVALID_REQUEST,
]);

/**
 * Sends the ISR changes of the partitions that this broker leads to the controller: many partitions in one AlterPartition, one request at
 * a time (KIP-497).
 */
export class IsrChanges {
  readonly #context: RoleContext<"broker">;
  readonly #registration: NodeRegistration;
  readonly #due = new Set<HostedPartition>();
  /** Partitions whose change was rejected or not answered. They are tried again together. */
  readonly #retries = new Set<HostedPartition>();
  #timer: NodeJS.Timeout | undefined;
  #sending = false;
  #stopped = false;

  constructor(context: RoleContext<"broker">, registration: NodeRegistration) {
    this.#context = context;
    this.#registration = registration;
  }

  /** Schedules a check whether this partition has an ISR change to propose. */
  note(hosted: HostedPartition): void {
    if (this.#stopped || this.#retries.has(hosted)) return;
    this.#due.add(hosted);
    if (!this.#sending) void this.#send();
  }

  stop(): void {
    this.#stopped = true;
    this.#due.clear();
    this.#retries.clear();
    clearTimeout(this.#timer);
  }

  #retry(hosted: HostedPartition): void {
    if (this.#stopped || hosted.isRemoved) return;
    this.#retries.add(hosted);
    this.#timer ??= setTimeout(() => {
      this.#timer = undefined;
      const retries = [...this.#retries];
      this.#retries.clear();
      for (const hosted of retries) this.note(hosted);
    }, RETRY_MS);
  }

  async #send(): Promise<void> {
    this.#sending = true;
    try {
      // Changes of the same event-loop iteration share a request.
      await Promise.resolve();
      while (this.#due.size > 0 && !this.#stopped) await this.#sendDue();
    } finally {
      this.#sending = false;
    }
  }

  async #sendDue(): Promise<void> {
    const { clock, nodeId, peers, telemetry } = this.#context;
    const { nodeEpoch } = this.#registration;
    const changes: { hosted: HostedPartition; proposal: IsrProposal }[] = [];
    for (const hosted of this.#due) {
      const proposal = hosted.isRemoved ? undefined : hosted.replica.proposeIsr(nodeEpoch, clock.nowMs());
      this.#due.delete(hosted);
      if (proposal) changes.push({ hosted, proposal });
      if (changes.length === CHANGES_MAX) break;
    }
    if (changes.length === 0) return;
    const results = new Map<HostedPartition, IsrChangeResult>();
    try {
      const reply = await peers.controller().alterPartition(
        {
          brokerId: nodeId,
          brokerEpoch: nodeEpoch,
          partitions: changes.map(({ hosted: { topicId, partition }, proposal }) => ({
            topicId,
            partition,
            ...proposal,
            leaderRecoveryState: 0,
          })),
        },
        { traceparent: "", deadlineMs: CALL_TIMEOUT_MS, callerNodeId: nodeId },
      );
      if (reply.errorCode === KafkaError.NONE) {
        const byKey = new Map(reply.partitions.map((result) => [`${result.topicId}:${result.partition}`, result]));
        for (const { hosted } of changes) {
          const result = byKey.get(`${hosted.topicId}:${hosted.partition}`);
          if (result) results.set(hosted, result);
        }
      } else {
        telemetry.log.info({ error: kafkaErrorName(reply.errorCode) }, "the controller rejected ISR changes");
      }
    } catch (error) {
      telemetry.log.debug({ err: error }, "cannot send ISR changes to the controller");
    }
    for (const { hosted, proposal } of changes) {
      const result = results.get(hosted);
      const answer = responseOf(result);
      if (answer.kind === "accepted") {
        const isr = proposal.newIsr.map(({ brokerId }) => brokerId);
        telemetry.log.info({ partition: hosted.name, isr, leaderEpoch: proposal.leaderEpoch }, "ISR changed");
      } else {
        const error = result ? kafkaErrorName(result.errorCode) : "no response";
        telemetry.log.debug({ partition: hosted.name, error }, "the ISR was not changed");
        this.#retry(hosted);
      }
      hosted.replica.onIsrResponse(proposal, answer, clock.nowMs());
      hosted.settle();
    }
  }
}

function responseOf(result: IsrChangeResult | undefined): IsrResponse {
  if (result?.errorCode === KafkaError.NONE) {
    const { leaderEpoch, partitionEpoch, isr } = result;
    return { kind: "accepted", leaderEpoch, partitionEpoch, isr };
  }
  return { kind: result && REFUSALS.has(result.errorCode) ? "refused" : "unknown" };
}
