/** Validates a change of a node's listeners by doing what a start would do with it, before the change is stored. */
import { once } from "node:events";
import { createServer } from "node:net";
import {
  type Config,
  ConfigError,
  declaredListeners,
  type DynamicConfig,
  isOfListeners,
  listenerKeyOf,
  listenerSecurity,
  type ProposedConfig,
  securityProblems,
} from "@moldau/config";
import { isForControllers, type Listener, parseListeners, principalRulesOf } from "@moldau/host";
import { readJaas } from "@moldau/sasl";
import { Credentials } from "@moldau/tls";
import { checkLogins } from "../logins/logins";
import { clientListeners, isSame } from "./client-listeners";
import { tlsSettingsOfListener } from "./listener-certificates";
import { sharedListeners } from "./listener-policies";

const JAAS = "sasl.jaas.config";
/**
 * The keys that decide which clients may connect. Keystores and truststores are not among them: they may be set before their
 * listener gets TLS.
 */
const securityKeys = ["ssl.client.auth", "ssl.enabled.protocols", "ssl.cipher.suites", "sasl.enabled.mechanisms", JAAS];

/**
 * Validates a dynamic change of the listeners. The TLS settings of open listeners are checked by their
 * `ListenerCertificates`, which know the current certificate.
 * @throws ConfigError, TlsError
 */
export async function checkListenerChange(
  current: DynamicConfig,
  { config, changed, set }: ProposedConfig,
): Promise<void> {
  if (![...changed].some(isOfListeners)) return;
  const fixed = fixedListeners(current.atStart);
  const before = clientListeners(current);
  const after = clientListeners(config);
  const added = after.filter((each) => !before.some((old) => isSame(each, old)));
  if (changed.has("listeners")) checkAddresses(config, fixed, added.length > 0 || before.length !== after.length);
  const served = [...after, ...fixed].map(({ name }) => name).filter((name) => name !== "RPC");
  const isOpen = (name: string) => [...before, ...fixed].some((old) => old.name === name);
  for (const name of served.filter(isOpen)) {
    if (listenerSecurity(current, name).protocol === listenerSecurity(config, name).protocol) continue;
    throw new ConfigError(`Security protocol cannot be updated for existing listener ${name}; add a new listener`);
  }
  for (const [key, value] of set) checkKey(config, served, key, value);
  const [problem] = securityProblems(config);
  if (problem !== undefined) throw new ConfigError(problem);
  for (const name of served) {
    const security = listenerSecurity(config, name);
    if (security.hasLogins) checkMechanisms(name, { config, before: isOpen(name) ? current : undefined });
    if (!security.isEncrypted || isOpen(name)) continue;
    principalRulesOf(security, name);
    (await Credentials.load(tlsSettingsOfListener(name, security))).close();
  }
  // A listener that goes away frees its port first.
  for (const each of added) if (!before.some(({ port }) => port === each.port)) await checkPort(each);
}

/** A start tolerates a mechanism that cannot be served, but a change must not add one. */
function checkMechanisms(listener: string, { config, before }: { config: Config; before: Config | undefined }): void {
  for (const [mechanism, reason] of checkLogins(config, listener)) {
    if (before === undefined || !checkLogins(before, listener).has(mechanism)) throw new ConfigError(reason);
  }
}

/** The listeners for other roles and of controllers, which stay as they were at the start. */
function fixedListeners(config: Config): Listener[] {
  return parseListeners("listeners", config.list("listeners")).filter((each) => isFixed(config, each));
}

function isFixed(config: Config, { name }: Listener): boolean {
  return name === "RPC" || isForControllers(config, name);
}

function checkAddresses(config: Config, fixed: readonly Listener[], changesClients: boolean): void {
  const moved = parseListeners("listeners", config.list("listeners")).find(
    (each) => isFixed(config, each) && !fixed.some((old) => isSame(each, old)),
  );
  if (moved !== undefined) throw new ConfigError(`listener ${moved.name} can be changed only by a restart`);
  if (changesClients && sharedListeners(config, () => undefined).length > 0) {
    throw new ConfigError("with moldau.advertise=ports or sni, a gateway's listeners can be changed only by a restart");
  }
}

/** Rejects a setting that names an unknown listener, and a security setting that no listener would apply. */
function checkKey(config: Config, served: readonly string[], name: string, value: string): void {
  const { listener, mechanism, key } = listenerKeyOf(name) ?? { listener: undefined, mechanism: undefined, key: name };
  const named = served.filter((each) => listener === undefined || each.toLowerCase() === listener);
  if (key === JAAS) checkJaas(name, value);
  if (listener !== undefined && named.length === 0) {
    // The values of a listener may be stored before the listener is added.
    if (declaredListeners(config).includes(listener)) return;
    throw new ConfigError(`${name}: there is no listener ${listener.toUpperCase()}, only ${served.join(", ")}`);
  }
  if (!securityKeys.includes(key)) return;
  const needsTls = key.startsWith("ssl.");
  const suitable = named
    .map((each) => listenerSecurity(config, each))
    .filter((security) => (needsTls ? security.isEncrypted : security.hasLogins));
  if (suitable.length === 0) {
    throw new ConfigError(`${name} would have no effect: ${named.join(", ")} without ${needsTls ? "TLS" : "SASL"}`);
  }
  if (!suitable.some(({ read }) => read(key, mechanism)?.trim() === value.trim())) {
    throw new ConfigError(`${name} would have no effect on any listener; set listener.name.NAME.${key} instead`);
  }
}

function checkJaas(name: string, text: string): void {
  try {
    readJaas(text);
  } catch (error) {
    throw new ConfigError(`${name}: ${(error as Error).message}`);
  }
}

async function checkPort({ name, host, port }: Listener): Promise<void> {
  const server = createServer((socket) => socket.destroy());
  try {
    await once(server.listen({ host: host || undefined, port }), "listening");
  } catch (error) {
    throw new ConfigError(`listener ${name} cannot be opened: ${(error as Error).message}`);
  }
  await once(server.close(), "close");
}
