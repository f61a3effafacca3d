/**
 * PushTelemetry, version 0: a client's own metrics in OTLP, passed on to the configured receiver. KIP: 714. Source:
 * ClientMetricsManager.
 */
import { KafkaError } from "@moldau/base";
import { readPushTelemetryRequest, writePushTelemetryResponse } from "@moldau/protocol";
import { type ResponseFrame, encodeResponse, type Call, decode } from "../requests/call";
import { reportingClient } from "../client-metrics/gateway-client-metrics";
import type { Gateway } from "../gateway";

export async function pushTelemetry(call: Call, gateway: Gateway): Promise<ResponseFrame> {
  const push = decode(call, readPushTelemetryRequest);
  const errorCode = (await gateway.clientMetrics?.push(push, reportingClient(call))) ?? KafkaError.UNSUPPORTED_VERSION;
  return encodeResponse(call, writePushTelemetryResponse, { errorCode });
}
