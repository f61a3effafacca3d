// `moldau up` runs in a developer's shell, where KAFKA_… variables usually configure the client of an application.
import { brokerDefinitionOf, validateValue } from "@moldau/config-keys";
import { meantKey } from "../unknown-keys";
import type { EnvironmentSettings } from "./environment";

/** Broker keys that clients have too, or that applications use for themselves. Source: CommonClientConfigs, librdkafka's CONFIGURATION.md. */
const clientKeys =
  /^(compression\..+|connections\.max\.idle\.ms|fetch\.max\.bytes|request\.timeout\.ms|socket\.connection\.setup\..+|metrics?\..+|security\.providers|log\.dir)$/;
const securityKeys = /^(ssl\.|sasl\.|config\.providers)/;
/** No client has these keys. An invalid value or a misspelling is an error: ignoring it would remove the protection. */
const protectiveKeys = [
  /^(authorizer\.class\.name|super\.users|allow\.everyone\.if\.no\.acl\.found|principal\.builder\.class)$/,
  /^listener\.(name\.|security\.protocol\.map$)/,
  /^(create\.topic|alter\.config)\.policy\.class\.name$/,
  /^(ssl\.(client\.auth|principal\.|allow\.)|sasl\.(enabled\.|server\.|mechanism\.(inter|controller)\.))/,
];

/**
 * Removes the `KAFKA_…` variables that are probably meant for a client, and reports both those and the ones that apply. TLS and SASL
 * settings are a client's unless the user has configured listeners. `KAFKA_CFG_…` and `MOLDAU_…` are always meant for the server.
 */
export function settingsOfShell(
  found: EnvironmentSettings,
  { hasListeners, report }: { hasListeners: boolean; report(line: string): void },
): EnvironmentSettings {
  const ownsSecurity = hasListeners || found.settings.some(({ key }) => key === "listeners");
  const isIgnored = ({ key, value, variable }: EnvironmentSettings["settings"][number]): boolean => {
    if (!/^KAFKA_(?!CFG_)/.test(variable)) return false;
    const meant = meantKey(key) ?? key;
    if (protectiveKeys.some((keys) => keys.test(meant))) return false;
    if (key.startsWith("config.providers.")) return !ownsSecurity;
    const definition = brokerDefinitionOf(key);
    if (definition === undefined || validateValue(definition, value) !== undefined) return true;
    return clientKeys.test(key) || (!ownsSecurity && securityKeys.test(key));
  };
  const ignored = found.settings.filter(isIgnored);
  const settings = found.settings.filter((setting) => !ignored.includes(setting));
  const applied = settings.filter(({ variable }) => variable.startsWith("KAFKA_"));
  const names = (list: typeof settings) => list.map(({ variable }) => variable).join(", ");
  const newClusterId = applied.length > 0 ? found.newClusterId : undefined;
  if (applied.length > 0) report(`settings from the environment: ${names(applied)}`);
  if (newClusterId !== undefined) report(`the id for a new cluster comes from the environment: ${newClusterId}`);
  if (ignored.length > 0) {
    report(
      `ignored as client settings or invalid broker settings: ${names(ignored)}; use -o key=value for the cluster`,
    );
  }
  return { settings, newClusterId, notes: found.notes };
}
