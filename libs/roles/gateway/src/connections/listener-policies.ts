import { type Config, ConfigError, listenerSecurity } from "@moldau/config";
import type { Listener } from "@moldau/host";
import { clientListeners } from "./client-listeners";

const MAP = "moldau.advertise.map";

/** A listener at which a gateway serves every node. `kind` is how a client selects the node: by port, or by TLS host name. */
export interface SharedListener {
  readonly listener: Listener;
  readonly kind: "ports" | "sni";
}

/**
 * The listeners of a standalone gateway: the first one, and those of `moldau.advertise.map`. None under
 * `moldau.advertise=self`.
 * @throws ConfigError
 */
export function sharedListeners(
  config: Pick<Config, "list" | "string" | "text" | "isSet">,
  warn: (message: string) => void,
): SharedListener[] {
  const [first, ...others] = clientListeners(config);
  const hasTls = (name: string) => listenerSecurity(config, name).isEncrypted;
  const further = config.list(MAP).map((item): SharedListener => {
    const [name, kind] = item.split(":") as [string, SharedListener["kind"]];
    const listener = others.find((each) => each.name === name.toUpperCase());
    if (listener === undefined) {
      throw new ConfigError(`${MAP}: ${name} is not among the listeners after ${first.name}, or is given twice`);
    }
    if (kind === "sni" && !hasTls(listener.name)) {
      throw new ConfigError(`${MAP}: sni needs TLS, which ${name} does not use; make it SSL or SASL_SSL, or use ports`);
    }
    others.splice(others.indexOf(listener), 1);
    return { listener, kind };
  });
  const kind = config.string("moldau.advertise");
  if (kind === "sni" && !hasTls(first.name)) {
    throw new ConfigError(
      `moldau.advertise=sni needs TLS, which ${first.name} does not use; make it SSL or SASL_SSL, or use ports or self`,
    );
  }
  if (kind === "ports" || kind === "sni") {
    for (const { name } of others) warn(`listener ${name} is not opened: add ${name}:ports or ${name}:sni to ${MAP}`);
    return [{ listener: first, kind }, ...further];
  }
  if (further.length > 0) throw new ConfigError(`${MAP} needs moldau.advertise=ports, or sni with TLS`);
  if (config.string("moldau.gateway.pool") !== "")
    throw new ConfigError("moldau.gateway.pool needs moldau.advertise=ports, or sni with TLS");
  return [];
}
