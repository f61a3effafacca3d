// Clients that need more than a closed connection to leave a gateway, by the name that they report (KIP-511).
import type { ClientInformation } from "../requests/call";

type Named = Pick<ClientInformation, "softwareName">;

/**
 * Whether a client may reconnect to a known address without requesting metadata, so that only an error code moves it to
 * another gateway. kafkajs does. It reports no name, so this holds for all clients without one.
 */
export function keepsAddresses({ softwareName }: Named): boolean {
  return softwareName === undefined;
}

/** librdkafka, or one of its bindings. */
export function isLibrdkafka({ softwareName = "" }: Named): boolean {
  return /rdkafka|confluent-kafka/i.test(softwareName);
}

/**
 * Whether a client closes a working connection when the metadata has a new address for its broker. librdkafka and kafkajs,
 * which reports no name, do. Java's client does not.
 */
export function followsMetadata(client: Named): boolean {
  return client.softwareName === undefined || isLibrdkafka(client);
}
