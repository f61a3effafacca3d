import { NO_NODE } from "@moldau/base";
import type { RoleContext } from "@moldau/host";
import { within } from "@moldau/host";
import { shardMoves } from "@moldau/metadata";

/**
 * Asks the nodes that will get this one's shards to read their logs now, while this one still serves them. Waits for them at most
 * `withinMs`. A node that fails loads the shards after they have moved.
 */
export async function prepareSuccessors(
  {
    nodeId,
    observer,
    peers,
    telemetry,
  }: Pick<RoleContext<"coordinator">, "nodeId" | "observer" | "peers" | "telemetry">,
  withinMs: number,
): Promise<void> {
  const successors = new Set(shardMoves(observer.image, nodeId).map(({ ownerId }) => ownerId));
  successors.delete(NO_NODE);
  const call = { traceparent: "", deadlineMs: withinMs, callerNodeId: nodeId };
  const ask = async (successor: number) => {
    try {
      await peers.coordinator(successor).prepareShards({ leavingNodeId: nodeId }, call);
    } catch (error) {
      telemetry.log.debug({ successor }, `shards are moving to a node that has not preloaded them: ${String(error)}`);
    }
  };
  // Calls within a process have no deadline.
  await within(withinMs, Promise.all([...successors].map(ask)), undefined);
}
