import type { MirrorAgentHost } from "@moldau/host";
import { chunksOf } from "@moldau/protocol";
import { NODE_PRINCIPAL } from "@moldau/security";
import type { Gateway } from "../gateway";
import { dispatch, type Origin } from "../requests/dispatch";
import type { RequestMetrics } from "../requests/request-metrics";

/** Lets the mirrors' agent send requests to this gateway without a connection. */
export function agentHost(gateway: Gateway, metrics: RequestMetrics): MirrorAgentHost {
  const identity = { requester: { principal: NODE_PRINCIPAL, host: "" }, user: "", byDelegationToken: false };
  return {
    context: gateway.context,
    async request(frame) {
      const lent: (() => void)[] = [];
      const origin: Origin = {
        identity,
        client: { port: 0 },
        listener: gateway.policy.listener,
        targetNode: undefined,
        signal: new AbortController().signal,
        memory: { frameIsFree() {}, lend: (giveBack) => void lent.push(giveBack), acceptsFileRanges: false },
        channel: { mute() {} },
      };
      try {
        return Buffer.concat(chunksOf((await dispatch(frame, origin, gateway, metrics)) ?? []));
      } finally {
        for (const giveBack of lent) giveBack();
      }
    },
  };
}
