import { type Config, ConfigError, declaredListeners, listenerKeyOf, listenerSecurity } from "@moldau/config";
import { parseListeners } from "@moldau/host";

/**
 * Checks the listener names in the keys of a node's static configuration. A name that is declared nowhere is an error
 * if the key could be meant for one of this node's listeners, which would then run without it. Otherwise the key is
 * left over, or belongs to another node that shares the file, and ignoring it changes nothing.
 * @throws ConfigError
 */
export function checkListenerNames(config: Config, warn: (message: string) => void): void {
  const own = parseListeners("listeners", config.list("listeners"))
    .map(({ name }) => name.toLowerCase())
    .filter((name) => name !== "rpc");
  const known = [...own, ...declaredListeners(config)];
  const problems: string[] = [];
  for (const name of config.given().keys()) {
    const found = listenerKeyOf(name);
    if (found === undefined || known.includes(found.listener.toLowerCase())) continue;
    const rest = name.slice(`listener.name.${found.listener}.`.length);
    const meant = own.find((listener) => {
      const { isEncrypted, hasLogins } = listenerSecurity(config, listener);
      const suits = found.key.startsWith("ssl.") ? isEncrypted : hasLogins;
      return suits && !config.isSet(`listener.name.${listener}.${rest}`);
    });
    const what = `${name}: there is no listener ${found.listener.toUpperCase()}`;
    if (meant === undefined) warn(`${what}, so the key has no effect`);
    else {
      const remedy = "if the listener belongs to another node, add it to listener.security.protocol.map";
      problems.push(`${what}; did you mean listener.name.${meant}.${rest}? Otherwise remove the key or, ${remedy}`);
    }
  }
  if (problems.length > 0) throw new ConfigError(problems.join("\n"));
}
