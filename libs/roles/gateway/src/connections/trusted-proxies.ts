import { type Config, ConfigError } from "@moldau/config";
import { isForControllers, parseListeners } from "@moldau/host";
import { parseAddressRanges, type TrustedProxies } from "@moldau/net";

const ADDRESSES = "moldau.proxy.protocol.addresses";
const LISTENERS = "moldau.proxy.protocol.listeners";

/**
 * The load balancers whose PROXY protocol headers a listener accepts; undefined if there are none.
 * @throws ConfigError
 */
export function trustedProxies(config: Pick<Config, "list" | "boolean">, listener: string): TrustedProxies | undefined {
  const ranges = config.list(ADDRESSES);
  const named = namedListeners(config);
  const applies = named.length > 0 ? named.includes(listener) : !isForControllers(config, listener);
  if (ranges.length === 0 || !applies) return undefined;
  const requiresHeader = config.boolean("moldau.proxy.protocol.required");
  try {
    return { includes: parseAddressRanges(ADDRESSES, ranges), requiresHeader };
  } catch (error) {
    throw new ConfigError((error as Error).message);
  }
}

/** @throws ConfigError if the protocol is requested for a listener on which it would have no effect */
export function checkProxiedListeners(config: Pick<Config, "list">): void {
  for (const name of namedListeners(config)) {
    if (config.list(ADDRESSES).length === 0) {
      throw new ConfigError(`${LISTENERS} needs the addresses of the load balancers in ${ADDRESSES}`);
    }
    if (name === "RPC" || !parseListeners("listeners", config.list("listeners")).some((each) => each.name === name)) {
      throw new ConfigError(`${LISTENERS}: ${name} is not one of the listeners for clients`);
    }
  }
}

function namedListeners(config: Pick<Config, "list">): string[] {
  return config.list(LISTENERS).map((name) => name.toUpperCase());
}
