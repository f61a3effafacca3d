import { KafkaError } from "@moldau/base";
import type { MirrorRequest } from "@moldau/extensions";
import { auditedNames } from "@moldau/host";
import { isReadOnly, mirroredTopicOf, mirrorsOf } from "@moldau/metadata";
import { responseTag } from "@moldau/protocol";
import { AclOperation } from "@moldau/security";
import type { Gateway } from "../gateway";
import { TOPIC } from "../requests/authorization";
import type { Call } from "../requests/call";

/** Returns the fields of the DescribeCluster response. */
export async function handleMirrorRequest(call: Call, gateway: Gateway, request: MirrorRequest) {
  const { action, name } = request;
  if (action === "check") {
    const heldBy = holderOf(call, gateway, request.topic);
    return { unknownTags: [responseTag("mirror", heldBy === undefined ? { mirrors: [] } : { mirrors: [], heldBy })] };
  }
  if (action === "describe" && name === undefined && mirrorsOf(gateway.image).size === 0)
    return { unknownTags: [responseTag("mirror", { mirrors: [] })] };
  const agent = await gateway.mirrors.agent().catch((error: Error) => error);
  if (agent instanceof Error) return { errorCode: KafkaError.BROKER_NOT_AVAILABLE, errorMessage: agent.message };
  const outcome = await agent.handle(request);
  if (!("response" in outcome)) return outcome;
  if (action !== "describe" && action !== "preview") {
    const { principal, host } = call.requester;
    const names = auditedNames([`${action} ${request.name}`]);
    gateway.context.audit?.write({
      event: "change",
      principal,
      host,
      clientId: call.clientId ?? "",
      api: "Mirror",
      ...names,
    });
  }
  return { unknownTags: [responseTag("mirror", outcome.response)] };
}

/** The mirror for whose takeover a service with its state in this topic has to wait. */
function holderOf({ requester }: Call, { image, access }: Gateway, name: string): string | undefined {
  const topic = image.topicsByName.get(name);
  const mirrored = topic && mirroredTopicOf(image, topic.id);
  if (!mirrored || !access.allows(requester, AclOperation.DESCRIBE, TOPIC, topic.name, { quiet: true }))
    return undefined;
  return isReadOnly(mirrored) || mirrorsOf(image).get(mirrored.mirror)?.awaitsReview ? mirrored.mirror : undefined;
}
