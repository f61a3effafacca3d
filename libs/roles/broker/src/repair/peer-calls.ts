import type { NodeId } from "@moldau/base";
import type { InspectLogReply } from "@moldau/contracts";
import type { RoleContext } from "@moldau/host";
import type { CallContext } from "@moldau/rpc";
import type { PartitionLog } from "@moldau/segment-store";

const CALL_TIMEOUT_MS = 5_000;

export function callOf({ nodeId }: RoleContext<"broker">, signal?: AbortSignal): CallContext {
  return { traceparent: "", deadlineMs: CALL_TIMEOUT_MS, callerNodeId: nodeId, signal };
}

export function isRunning({ observer }: RoleContext<"broker">, brokerId: NodeId): boolean {
  return observer.image.brokers.get(brokerId)?.fenced === false;
}

/**
 * Asks another broker about its replica of this log. With a `checkId`, that broker verifies every batch first; repeat the call
 * until `isChecked` is set.
 */
export async function inspectPeer(
  context: RoleContext<"broker">,
  { topicId, partition }: PartitionLog,
  { peerId, checkId = "", signal }: { peerId: NodeId; checkId?: string; signal?: AbortSignal },
): Promise<InspectLogReply | "no-response"> {
  if (!isRunning(context, peerId)) return "no-response";
  try {
    const request = { brokerId: context.nodeId, topicId: topicId!, partition, checkId };
    return await context.peers.broker(peerId).inspectLog(request, callOf(context, signal));
  } catch {
    return "no-response";
  }
}
