import type { Admin, TopicPartitionName } from "@moldau/client";
import type { HostedTopology } from "../runtime/hosted-topology";
import type { Output } from "../tasks/output";
import { describeExisting } from "../topics/prepare-topics";
import { fenceResultsOfDeparted } from "./fence-departed";

interface FenceServices {
  readonly groupId: string;
  readonly admin: Admin;
  readonly output: Output;
  readonly signal: AbortSignal;
  readonly topologies: ReadonlyMap<string, HostedTopology>;
}

const hasState = ({ plan }: HostedTopology): boolean => plan.subtopologies.some(({ stores }) => stores.length > 0);

/** With at-least-once, keeps the results of a task's earlier owner from overwriting those of this instance. */
export class ResultFence {
  private members: readonly string[] = [];
  private fenced: Promise<void> | undefined;

  constructor(private readonly services: FenceServices) {}

  /** `members` are the transactional ids of all members. */
  onAssigned(members: readonly string[]): void {
    this.members = members;
    this.fenced = undefined;
  }

  /**
   * Waits for the fence that a topology's tasks need before they start. A topology without state does not depend on
   * transactions. The tasks of one assignment share the requests.
   */
  async before(topology: HostedTopology): Promise<void> {
    if (!this.services.output.holdsState || !hasState(topology)) return;
    await (this.fenced ??= this.fence().catch((error: unknown) => {
      this.fenced = undefined;
      throw error;
    }));
  }

  private async fence(): Promise<void> {
    const { admin, groupId, output, signal } = this.services;
    await output.makeFenceable();
    const partitions = await this.resultPartitions();
    if (partitions.length === 0) return;
    await fenceResultsOfDeparted(admin, { groupId, members: () => this.members }, partitions, signal);
  }

  private async resultPartitions(): Promise<TopicPartitionName[]> {
    const { admin, topologies } = this.services;
    const names = [...topologies.values()].flatMap(({ plan }) => plan.subtopologies.flatMap((each) => each.sinkTopics));
    return [...(await describeExisting(admin, names))].flatMap(([topic, { partitions }]) =>
      Array.from({ length: partitions }, (_, partition) => ({ topic, partition })),
    );
  }
}
