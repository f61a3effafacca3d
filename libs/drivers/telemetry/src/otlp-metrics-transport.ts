import { createRequire } from "node:module";
import type * as Transformer from "@opentelemetry/otlp-transformer";
import { openGrpcTransport } from "./otlp-grpc-transport";
import { openOtlpTransport, type OtlpTransport } from "./otlp-transport";

/** Sends requests that are already encoded as protobuf, as the reports of clients are when they arrive. */
export function openMetricsTransport(url: string, usesGrpc: boolean): OtlpTransport<Uint8Array> {
  const load = createRequire(__filename);
  const { ProtobufMetricsSerializer } = load("@opentelemetry/otlp-transformer") as typeof Transformer;
  return (usesGrpc ? openGrpcTransport : openOtlpTransport)<Uint8Array>({
    signal: "metrics",
    url,
    contentType: "application/x-protobuf",
    serialize: (request) => request,
    deserialize: (response) => ProtobufMetricsSerializer.deserializeResponse(response),
  });
}
