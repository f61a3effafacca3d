import { KafkaError } from "@moldau/base";
import type { ClientOptions } from "./api";
import { KafkaClientError } from "./client-error";

export interface Address {
  host: string;
  port: number;
}

type Security = Pick<ClientOptions, "tls" | "sasl">;

/**
 * Reads `host:port`, with or without a listener's name before it. @throws KafkaClientError, also if that name requires TLS or
 * SASL and `security` lacks it
 */
export function parseAddress(text: string, security: Security): Address {
  const match = /^(?:(\w+):\/\/)?\[?([^\]/]+?)\]?:(\d{1,5})$/.exec(text.trim());
  if (match === null) {
    throw new KafkaClientError(`not a host:port: ${JSON.stringify(text)}`, KafkaError.INVALID_REQUEST);
  }
  checkProtocol(text.trim(), match[1] ?? "", security);
  return { host: match[2]!, port: Number(match[3]) };
}

/**
 * Rejects a secured protocol whose `tls` or `sasl` option is missing, so that the client never connects less securely than
 * intended. `where` begins the message. @throws KafkaClientError
 */
export function checkProtocol(where: string, protocol: string, { tls, sasl }: Security): void {
  const name = protocol.trim().toUpperCase();
  const missing = [
    ...((name === "SSL" || name === "SASL_SSL") && !tls ? ["tls"] : []),
    ...(name.startsWith("SASL_") && sasl === undefined ? ["sasl"] : []),
  ];
  if (missing.length === 0) return;
  const what = `${where}: ${name} needs the option${missing.length > 1 ? "s" : ""} ${missing.join(" and ")}`;
  throw new KafkaClientError(what, KafkaError.INVALID_REQUEST);
}
