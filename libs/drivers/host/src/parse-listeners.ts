import { type Config, splitList } from "@moldau/config";

/** One item of Kafka's `listeners` or `advertised.listeners`. */
export interface Listener {
  /** Upper case: PLAINTEXT, SSL, …; RPC is the listener for the other roles. */
  name: string;
  host: string;
  port: number;
}

/**
 * Reads `NAME://host:port,…`. An empty host means all interfaces.
 * @throws Error that names the key and the item
 */
export function parseListeners(key: string, items: readonly string[]): Listener[] {
  const listeners = items.map((item) => {
    const match = /^([\w.-]+):\/\/(\[[^\]]*\]|[^:[\]]*):(\d+)$/.exec(item.trim());
    const port = match ? Number(match[3]) : NaN;
    if (!match || port > 65535) {
      throw new Error(`${key}: "${item}" is not NAME://host:port, e.g. PLAINTEXT://127.0.0.1:9092`);
    }
    return { name: match[1]!.toUpperCase(), host: match[2]!.replace(/^\[|\]$/g, ""), port };
  });
  const names = new Set<string>();
  for (const { name } of listeners) {
    if (names.has(name)) throw new Error(`${key}: listener ${name} is listed twice; each name may appear once`);
    names.add(name);
  }
  return listeners;
}

/** Whether a listener without an address of its own is reached at every address of the machine. */
export function isEveryAddress(host: string): boolean {
  return host === "" || host === "0.0.0.0" || host === "::";
}

/** Whether a listener is one of Kafka's controllers (controller.listener.names): it serves no ordinary clients. */
export function isForControllers(config: Pick<Config, "list">, name: string): boolean {
  return name !== "RPC" && config.list("controller.listener.names").some((each) => each.toUpperCase() === name);
}

/** The name of Kafka's inter-broker listener. Source: AbstractKafkaConfig.interBrokerListenerNameAndSecurityProtocol. */
export function interBrokerListenerOf(config: Pick<Config, "string">): string {
  return (config.string("inter.broker.listener.name") || config.string("security.inter.broker.protocol")).toUpperCase();
}

/**
 * The name by which administrators know the listener where controllers reach each other: the controller listener of an
 * Apache Kafka configuration, and otherwise RPC.
 */
export function nameOfQuorumListener(config: Pick<Config, "given">): string {
  const listOf = (key: string) => splitList(config.given().get(key) ?? "");
  const listeners = parseListeners("listeners", listOf("listeners"));
  const own = listeners.find(({ name }) => name === "RPC");
  const names = listOf("controller.listener.names").map((name) => name.toUpperCase());
  const shared = listeners.find(
    ({ name, host, port }) => names.includes(name) && host === own?.host && port === own.port,
  );
  return shared?.name ?? "RPC";
}

/** Reads a list of `id@host:port`. @throws Error that names `key` and the item */
export function parseVoters(
  items: readonly string[],
  key = "controller.quorum.voters",
): { id: number; host: string; port: number }[] {
  return items.map((item) => {
    const match = /^(\d+)@(\[[^\]]*\]|[^:@[\]]+):(\d+)$/.exec(item.trim());
    if (!match) throw new Error(`${key}: "${item}" is not id@host:port, e.g. 201@127.0.0.1:19293`);
    return { id: Number(match[1]), host: match[2]!.replace(/^\[|\]$/g, ""), port: Number(match[3]) };
  });
}

/** As in Kafka, nodes of which only the address is known have negative ids. */
const FIRST_BOOTSTRAP_ID = -2;

/**
 * The controllers that a process contacts first: `controller.quorum.voters`, or if that is empty,
 * `controller.quorum.bootstrap.servers`, whose ids are unknown and therefore negative. @throws Error
 */
export function controllersOf(config: Pick<Config, "list">): { id: number; host: string; port: number }[] {
  const voters = parseVoters(config.list("controller.quorum.voters"));
  if (voters.length > 0) return voters;
  const key = "controller.quorum.bootstrap.servers";
  return config.list(key).map((item, i) => {
    const [address] = parseVoters([`0@${item.trim()}`], key);
    return { ...address!, id: FIRST_BOOTSTRAP_ID - i };
  });
}
