import { splitList } from "../definitions/definition";

/** The listener at which the other roles reach a node. It is not for clients and has no security protocol. */
const INTERNAL = "RPC";

/**
 * The security protocols by listener name. Without a map of their own, the `controllers` listeners use PLAINTEXT. Source:
 * AbstractKafkaConfig.effectiveListenerSecurityProtocolMap.
 */
export function protocolsOf(protocolMap: string, controllers = ""): ReadonlyMap<string, string> {
  const protocols = new Map(splitList(controllers).map((name) => [name.toUpperCase(), "PLAINTEXT"]));
  for (const item of splitList(protocolMap)) {
    const [name, protocol] = item.split(":");
    protocols.set(name!.trim().toUpperCase(), protocol!.trim().toUpperCase());
  }
  return protocols;
}

/** What is wrong with a valid value of `listeners` or `advertised.listeners` in combination with the listeners' protocols. */
export function listenerProblems(listeners: string, protocols: ReadonlyMap<string, string>): string[] {
  const problems: string[] = [];
  const seen = new Set<string>();
  for (const item of splitList(listeners)) {
    const name = item.slice(0, item.indexOf(":")).toUpperCase();
    if (seen.has(name)) problems.push(`listener ${name} is listed twice; each name may appear once`);
    seen.add(name);
    if (name === INTERNAL) continue;
    if (!protocols.has(name)) {
      const remedy = `add ${name}:PLAINTEXT to listener.security.protocol.map`;
      problems.push(`No security protocol defined for listener ${name}; ${remedy}`);
    }
  }
  return problems;
}

/** Describes the problem if two listeners have the same port. Listeners with port 0 get different ports. */
export function samePorts(listeners: string): string | undefined {
  const ports = splitList(listeners).map((item) => item.slice(item.lastIndexOf(":") + 1));
  const twice = ports.find((port, i) => port !== "0" && ports.indexOf(port) !== i);
  return twice === undefined ? undefined : `two listeners use port ${twice}; each needs a different port`;
}

/** Whether any of these listeners is for clients. */
export function hasClientListener(listeners: string): boolean {
  return splitList(listeners).some((item) => item.slice(0, item.indexOf(":")).toUpperCase() !== INTERNAL);
}
