import { KafkaError } from "@moldau/base";
import type { WorkloadChange } from "@moldau/extensions";
import { RemoteError } from "@moldau/rpc";
import type { RoleContext } from "./role";

/** Shorter than the time for which a service waits for the response to its report. */
const WAIT_MS = 2_000;

/**
 * Sends changes to the controller, and waits until this process's metadata shows them. It never rejects: the error is
 * REQUEST_TIMED_OUT if the outcome is unknown, and UNKNOWN_SERVER_ERROR if the controller has failed at the request.
 */
export async function storeWorkloadChanges(
  { peers, observer, nodeId }: Pick<RoleContext<"broker" | "gateway">, "peers" | "observer" | "nodeId">,
  principal: string,
  changes: readonly WorkloadChange[],
): Promise<{ errorCode: number; errorMessage: string }> {
  if (changes.length === 0) return { errorCode: KafkaError.NONE, errorMessage: "" };
  const unknown = { errorCode: KafkaError.REQUEST_TIMED_OUT, errorMessage: "No active controller has responded." };
  try {
    const call = { traceparent: "", deadlineMs: WAIT_MS, callerNodeId: nodeId };
    const request = { principal, changes: JSON.stringify(changes) };
    const { errorCode, errorMessage, metadataOffset } = await peers.controller().changeWorkloads(request, call);
    if (errorCode === KafkaError.NOT_CONTROLLER) return unknown;
    await observer.waitFor(metadataOffset, WAIT_MS);
    return { errorCode, errorMessage };
  } catch (error) {
    if (!(error instanceof RemoteError)) return unknown;
    const errorMessage = `The controller has not stored the workloads: ${error.message}`;
    return { errorCode: KafkaError.UNKNOWN_SERVER_ERROR, errorMessage };
  }
}
