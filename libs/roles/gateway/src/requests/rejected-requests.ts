// Requests that fail before they become a call: those that cannot be read, and failed authentications.
import { type KafkaErrorCode, kafkaErrorName, NO_NODE } from "@moldau/base";
import { ApiKey, ErrorCounts } from "@moldau/protocol";
import type { Identity } from "../connections/identity";
import type { Gateway } from "../gateway";
import type { ClientInformation } from "./call";
import { attributesOf, callerOf } from "./request-attributes";
import { openRequestSpan } from "./request-trace";

const UNKNOWN_API = -1;

interface Rejection {
  readonly errorCode: KafkaErrorCode;
  readonly message: string;
  /** Set for a failed authentication. `user` is the name that the client has claimed. */
  readonly login?: { readonly user: string | undefined };
}

/** Lists the request among the failed ones, and as an error of its client. */
export function recordRejected(
  gateway: Gateway,
  { identity: { requester }, client }: { identity: Identity; client: ClientInformation },
  { errorCode, message, login }: Rejection,
): void {
  const { clock, nodeId, telemetry } = gateway.context;
  const startedMs = clock.monotonicMs();
  const [apiKey, apiName] = login ? [ApiKey.SaslAuthenticate, "SaslAuthenticate"] : [UNKNOWN_API, "Unreadable"];
  const request = { apiKey, client, requester, clientId: client.knownId ?? client.loginClientId ?? null };
  const errors = new ErrorCounts();
  errors.add(errorCode);
  // Users see the clients of their own principal, so a claimed name must not appear in that list.
  gateway.clients.table.count({ ...request, channel: {}, startedMs, errors }, 0, 0, startedMs);
  const type = kafkaErrorName(errorCode);
  const described = {
    ...request,
    requester: login?.user === undefined ? requester : { ...requester, principal: `User:${login.user}` },
    failure: { type, errorCode, leaderId: NO_NODE },
  };
  const cause = ["error", nodeId, type, client.tenantTraffic?.name].join();
  telemetry.tracing.noteSlow({ cause, caller: `${apiName} ${callerOf(described, gateway)}`, isSampled: false }, () => {
    const span = openRequestSpan(gateway, apiName, "", startedMs);
    const explanation = { "moldau.cause": "error", "moldau.cause.node.id": nodeId, "moldau.delay_ms": 0 };
    for (const [key, value] of Object.entries({ ...attributesOf(described, gateway), ...explanation }))
      span.setAttribute(key, value);
    span.end(message, startedMs);
  });
}
