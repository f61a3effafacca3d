import { KafkaError } from "@moldau/base";
import type { KafkaAnswer, KafkaCall } from "@moldau/contracts";
import { apis } from "@moldau/protocol";
import { isTemporaryFailure } from "../metadata/controller-queue";
import type { Quorum } from "../quorum";
import type { ControllerContext } from "./controller-api";
import { servedApis } from "./controller-apis";

/**
 * Handles a request of a client. If this controller is not active, or loses its leadership before the change is committed, the response is
 * NOT_CONTROLLER with the id of the active one. Rejects unsupported APIs and versions, which gateways do not send.
 */
export async function handleCall(
  call: KafkaCall,
  context: ControllerContext,
  quorum: Pick<Quorum, "isActive" | "leaderId">,
): Promise<KafkaAnswer> {
  const api = servedApis.get(call.apiKey);
  const descriptor = apis.get(call.apiKey);
  if (api === undefined || descriptor === undefined) {
    throw new Error(`the controller does not support API ${call.apiKey}${descriptor ? ` (${descriptor.name})` : ""}`);
  }
  const { min, max } = descriptor.versions;
  if (call.apiVersion < min || call.apiVersion > max) {
    throw new Error(`the controller supports ${descriptor.name} in versions ${min} to ${max}, not ${call.apiVersion}`);
  }
  if (!quorum.isActive) return notController(quorum);
  try {
    const { body, offset } = await api(call, context);
    return { body, ...(offset !== undefined && { metadataOffset: offset }) };
  } catch (error) {
    if (isTemporaryFailure(error)) return notController(quorum);
    throw error;
  }
}

function notController(quorum: Pick<Quorum, "leaderId">): KafkaAnswer {
  return { body: new Uint8Array(), errorCode: KafkaError.NOT_CONTROLLER, leaderId: quorum.leaderId };
}
