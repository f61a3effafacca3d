import type { ReplicaPlace } from "@moldau/balancer";
import type { NodeId } from "@moldau/base";
import { isActiveBroker, type LoadReport } from "@moldau/control";
import type { RoleContext } from "@moldau/host";
import type { MetadataImage } from "@moldau/metadata";
import { noContext } from "@moldau/rpc";

const DEADLINE_MS = 3_000;

/** The balancer's requests to brokers. None of them rejects, because repairs must not depend on them. */
export class BrokerCalls {
  /** The id of each broker's last report, which the next one continues. */
  private reportIds = new Map<NodeId, string>();

  constructor(private readonly context: Pick<RoleContext<"controller">, "peers" | "telemetry" | "nodeId">) {}

  /** The reports of the running brokers that respond. */
  async loadReports(image: MetadataImage): Promise<Map<NodeId, LoadReport>> {
    const ids = [...image.brokers.keys()].filter((id) => isActiveBroker(image, id));
    const replies = await Promise.all(
      ids.map(async (nodeId) => {
        try {
          const request = { previousId: this.reportIds.get(nodeId) ?? "" };
          return [[nodeId, await this.context.peers.broker(nodeId).reportLoad(request, this.call())] as const];
        } catch (error) {
          this.context.telemetry.log.debug({ err: error, nodeId }, "a broker has not reported its load");
          return [];
        }
      }),
    );
    this.reportIds = new Map(replies.flat().map(([nodeId, { id }]) => [nodeId, id]));
    return new Map(replies.flat());
  }

  /** Moves a replica to a log directory, or chooses the directory of a replica that the broker is about to get (KIP-113). */
  async place(
    { topic, partition }: { topic: string; partition: number },
    { nodeId, path }: ReplicaPlace,
  ): Promise<void> {
    const { peers, telemetry } = this.context;
    try {
      await peers
        .broker(nodeId)
        .alterReplicaLogDirs({ replicas: [{ path, topicName: topic, partition }] }, this.call());
    } catch (error) {
      telemetry.log.warn(
        { err: error, nodeId, topic, partition, path },
        "cannot choose the log directory of a replica",
      );
    }
  }

  private call() {
    return { ...noContext, deadlineMs: DEADLINE_MS, callerNodeId: this.context.nodeId };
  }
}
