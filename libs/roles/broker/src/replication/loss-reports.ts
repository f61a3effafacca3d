import { KafkaError } from "@moldau/base";
import type { ReportRecordLossRequest } from "@moldau/contracts";
import type { RoleContext } from "@moldau/host";
import { replicaDoubtsOf } from "@moldau/metadata";
import { isUnknownMethod, noContext } from "@moldau/rpc";
import { sleep } from "@moldau/timers";
import type { HostedPartition } from "../partitions/hosted-partition";

const DEADLINE_MS = 10_000;
const RETRY_MS = 1_000;

/** Reports lost records to the controller, which keeps them as incidents. A report is repeated until it is stored. */
export class LossReports {
  readonly #stopping = new AbortController();

  constructor(private readonly context: RoleContext<"broker">) {}

  /** Never rejects. */
  async report(loss: ReportRecordLossRequest): Promise<void> {
    const { peers, nodeId, telemetry } = this.context;
    const call = { ...noContext, deadlineMs: DEADLINE_MS, callerNodeId: nodeId };
    for (const { signal } = this.#stopping; !signal.aborted; await sleep(RETRY_MS, { signal, ref: false })) {
      try {
        const { errorCode } = await peers.controller().reportRecordLoss(loss, call);
        if (errorCode === KafkaError.NONE) return;
      } catch (error) {
        if (isUnknownMethod(error)) return;
        telemetry.log.debug({ err: error }, "cannot report a loss to the controller");
      }
    }
  }

  /** A new leader has taken from the bucket what it can. The election has left it the offset up to which records were committed. */
  noteLeader(hosted: HostedPartition): void {
    const { observer, nodeId } = this.context;
    const { topicId, partition } = hosted;
    const from = hosted.log.logEndOffset;
    const to = replicaDoubtsOf(observer.image, { topicId, partition }).get(nodeId)?.committedEnd ?? 0;
    if (from < to) void this.report({ topicId, partition, from, to });
  }

  stop(): void {
    this.#stopping.abort();
  }
}
