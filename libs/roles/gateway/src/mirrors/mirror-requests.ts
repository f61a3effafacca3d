import { KafkaError } from "@moldau/base";
import type { MirrorRequest } from "@moldau/extensions";
import { auditedNames, type MirrorOutcome } from "@moldau/host";
import { mirrorsOf } from "@moldau/metadata";
import { responseTag } from "@moldau/protocol";
import type { Gateway } from "../gateway";
import type { Call } from "../requests/call";
import { acceptReport, checkService, forgetStandbys } from "./standby-requests";
import { waitForMirror } from "../requests/waits";

const UNAUDITED: ReadonlySet<MirrorRequest["action"]> = new Set(["describe", "preview", "check", "report"]);

/**
 * Handles a request about mirrors, which copy topics from another cluster, and writes changes to the audit log. The request
 * arrives as a tagged field of DescribeCluster, and the result is the fields of that response.
 */
export async function handleMirrorRequest(call: Call, gateway: Gateway, request: MirrorRequest) {
  const outcome = await outcomeOf(call, gateway, request);
  if (!("response" in outcome)) return outcome;
  if (!UNAUDITED.has(request.action)) {
    const { principal, host } = call.requester;
    const names = auditedNames([`${request.action} ${request.name ?? "*"}`]);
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

/**
 * Serves the requests about standby clusters here, and passes the others to the mirror agent, which is loaded only when
 * needed.
 */
async function outcomeOf(call: Call, gateway: Gateway, request: MirrorRequest): Promise<MirrorOutcome> {
  const { action, name } = request;
  if (action === "check") return checkService(call, gateway, request);
  if (action === "report") return acceptReport(call, gateway, request.report);
  if (action === "forget-standby") return forgetStandbys(call, gateway, name);
  if (action === "describe" && name === undefined && mirrorsOf(gateway.image).size === 0)
    return { response: { mirrors: [] } };
  const agent = await gateway.mirrors.agent().catch((error: Error) => error);
  if (agent instanceof Error) return { errorCode: KafkaError.BROKER_NOT_AVAILABLE, errorMessage: agent.message };
  return waitForMirror(call, gateway.context, agent.handle(request));
}
