import type { ReportedRewind, ReportRecordLossRequest } from "@moldau/contracts";
import { repeatReport, type RoleContext } from "@moldau/host";
import { replicaDoubtsOf } from "@moldau/metadata";
import type { HostedPartition } from "../partitions/hosted-partition";
import { electionRewindsOf } from "./election-rewinds";

/** After a power failure, every partition of the broker has a rewind. */
const REWINDS_PER_REPORT = 1_000;

/** Reports lost records to the controller, which keeps them as incidents. A report is repeated until it is stored. */
export class LossReports {
  readonly #stopping = new AbortController();
  readonly #rewinds: ReportedRewind[] = [];
  #isSendingRewinds = false;

  constructor(private readonly context: RoleContext<"broker">) {}

  /** Never rejects. */
  report(loss: ReportRecordLossRequest): Promise<void> {
    return this.#repeat((call) => this.context.peers.controller().reportRecordLoss(loss, call));
  }

  /**
   * Reports the committed records that a new leader lacks after it has taken what it can from the bucket. The election has
   * stored the offset up to which records were committed.
   */
  noteLeader(hosted: HostedPartition): void {
    const { observer, nodeId } = this.context;
    const { topicId, partition } = hosted;
    const from = hosted.log.logEndOffset;
    const to = replicaDoubtsOf(observer.image, { topicId, partition }).get(nodeId)?.committedEnd ?? 0;
    if (from < to) void this.report({ topicId, partition, from, to });
    for (const { atMs, offset, isReported } of electionRewindsOf(observer.image, hosted))
      if (!isReported) this.#rewinds.push({ topicId, partition, atMs, offset });
    if (this.#rewinds.length > 0 && !this.#isSendingRewinds) void this.#sendRewinds();
  }

  stop(): void {
    this.#stopping.abort();
  }

  async #sendRewinds(): Promise<void> {
    this.#isSendingRewinds = true;
    while (this.#rewinds.length > 0) {
      const rewinds = this.#rewinds.splice(0, REWINDS_PER_REPORT);
      await this.#repeat((call) => this.context.peers.controller().reportRewinds({ rewinds }, call));
    }
    this.#isSendingRewinds = false;
  }

  #repeat(send: Parameters<typeof repeatReport>[1]): Promise<void> {
    const { nodeId, telemetry } = this.context;
    return repeatReport({ nodeId, log: telemetry.log, signal: this.#stopping.signal }, send);
  }
}
