/**
 * AlterConfigs, versions 0–2: replaces the whole dynamic configuration of each resource. The controller decides, after
 * the nodes concerned have validated changes of their own. KIPs: 133, 226.
 */
import {
  readAlterConfigsRequest,
  readAlterConfigsResponse,
  writeAlterConfigsRequest,
  writeAlterConfigsResponse,
} from "@moldau/protocol";
import type { Gateway } from "../gateway";
import { type ResponseFrame, type Call, decode } from "../requests/call";
import { rejectedBrokerConfigs } from "../routing/broker-config-checks";
import { forwardConfigs } from "../routing/forward-configs";

export async function alterConfigs(call: Call, gateway: Gateway): Promise<ResponseFrame> {
  const request = decode(call, readAlterConfigsRequest);
  const settled = await rejectedBrokerConfigs(call, gateway, { resources: request.resources, isIncremental: false });
  return forwardConfigs(call, gateway, {
    request,
    settled,
    writeRequest: writeAlterConfigsRequest,
    readResponse: readAlterConfigsResponse,
    writeResponse: writeAlterConfigsResponse,
  });
}
