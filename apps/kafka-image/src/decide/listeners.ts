// The listeners that the start scripts of Kafka's images derive. Source: `configure` of cp-kafka and apache/kafka, and start-kafka.sh of
// wurstmeister/kafka.
import { formatAddress, splitAddress } from "@moldau/base";
import { protocolsOf, splitList } from "@moldau/config";
import { type Given, isForBitnami, Rejection } from "./given";

export interface Listener {
  readonly name: string;
  readonly host: string;
  readonly port: number;
}

export const PROTOCOL_MAP = "listener.security.protocol.map";
const KAFKA_PORT = 9092;

export function listenersIn({ settings }: Given, key: "listeners" | "advertised.listeners"): Listener[] {
  return splitList(settings.get(key) ?? "").map((item) => {
    const [, name, address] = /^([\w.-]+):\/\/(.*:\d+)$/.exec(item) ?? [];
    if (name === undefined || address === undefined) {
      throw new Rejection(`${key}: "${item}" is not NAME://host:port, for example PLAINTEXT://kafka:9092`);
    }
    return { name: name.toUpperCase(), ...splitAddress(address) };
  });
}

export function formatListeners(listeners: readonly Listener[]): string {
  return listeners.map(({ name, host, port }) => `${name}://${formatAddress(host, port)}`).join();
}

/** The listeners that a broker opens, and those that it advertises. The second list may be empty. */
export function brokerListeners(given: Given): { listeners: Listener[]; advertised: Listener[] } {
  const { env, settings } = given;
  const listeners = listenersIn(given, "listeners");
  const advertised = listenersIn(given, "advertised.listeners");
  if (listeners.length > 0 && advertised.length > 0) return { listeners, advertised };
  const defaultListener = { name: "PLAINTEXT", host: "", port: Number(settings.get("port") ?? KAFKA_PORT) };
  if (advertised.length > 0) {
    // Bitnami's image listens on 9092, whichever port it advertises.
    const hasUsualPort = isForBitnami(env) && advertised.every(({ name }) => name === defaultListener.name);
    return {
      listeners: hasUsualPort ? [defaultListener] : advertised.map((each) => ({ ...each, host: "" })),
      advertised,
    };
  }
  const opened = listeners.length > 0 ? listeners : [defaultListener];
  // Apache's image advertises localhost if it has no settings.
  const isApache = listeners.length === 0 && !isForBitnami(env) && !settings.has("zookeeper.connect");
  const host = settings.get("advertised.host.name") ?? (isApache ? "localhost" : undefined);
  if (host === undefined) return { listeners: opened, advertised };
  const port = Number(settings.get("advertised.port") ?? defaultListener.port);
  // Kafka 2 ignores the host name if there are listeners.
  return { listeners: opened, advertised: listeners.length > 0 ? [] : [{ ...defaultListener, host, port }] };
}

export function listenerSettings(listeners: readonly Listener[], advertised: readonly Listener[]): [string, string][] {
  const settings: [string, string][] = [["listeners", formatListeners(listeners)]];
  if (advertised.length > 0) settings.push(["advertised.listeners", formatListeners(advertised)]);
  return settings;
}

/** Whether every listener accepts everyone. The port of the controllers then exposes nothing more than the others. */
export function isUnsecured(given: Given, listeners: readonly Listener[]): boolean {
  return !given.settings.has("authorizer.class.name") && !listeners.some((listener) => isSecured(given, listener));
}

export function isSecured({ settings }: Given, { name }: Listener): boolean {
  // The server reports an invalid map.
  const entries = splitList(settings.get(PROTOCOL_MAP) ?? "").filter((entry) => entry.includes(":"));
  return /^(SSL|SASL_PLAINTEXT|SASL_SSL)$/.test(protocolsOf(entries.join()).get(name) ?? name);
}

export function isLoopback(host: string): boolean {
  return /^(localhost|127\.[\d.]+|::1)$/i.test(host);
}
