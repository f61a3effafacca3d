// Derives the listeners and the TLS settings from environment variables, as the start scripts of the Docker images
// apache/kafka and confluentinc/cp-kafka do. Explicit settings take precedence. Source: `configure` in both images.
import { existsSync } from "node:fs";
import { join } from "node:path";
import { splitList } from "@moldau/config-keys";
import type { ImageSetup } from "./image-setup";

const SECRETS = "/etc/kafka/secrets";
const secretsVariable =
  /^KAFKA_(?:LISTENER_NAME_(\w+)_)?SSL_(?:(KEYSTORE|TRUSTSTORE)_FILENAME|(KEYSTORE|TRUSTSTORE|KEY)_CREDENTIALS)$/;

export function isSecretsVariable(variable: string): boolean {
  return secretsVariable.test(variable);
}

/**
 * A broker without `listeners` listens on all interfaces, at the ports that it advertises. A node that is also a
 * controller advertises no controller listener, so its listeners cannot be derived.
 */
export function deriveListeners(setup: ImageSetup): void {
  const { KAFKA_PROCESS_ROLES: roles, KAFKA_ADVERTISED_LISTENERS: advertised } = setup.env;
  if (roles?.trim() !== "broker" || !advertised) return;
  const listeners = splitList(advertised).map((item) => item.replace(/:\/\/.*:(?=\d+$)/, "://0.0.0.0:"));
  setup.setDefault("listeners", listeners.join(), "KAFKA_ADVERTISED_LISTENERS");
}

/** `…_FILENAME` names a store in the secrets directory, and `…_CREDENTIALS` a file there with a password. */
export function applyImageSecrets(setup: ImageSetup, directory = SECRETS): void {
  const { notes, problems } = setup.findings;
  const hasTls = setup.listeners().some(({ protocol }) => protocol.endsWith("SSL"));
  for (const [variable, fileName] of Object.entries(setup.env)) {
    const match = secretsVariable.exec(variable);
    if (match === null || !fileName) continue;
    const [, listener, locationOf, passwordOf] = match;
    const prefix = listener === undefined ? "" : `listener.name.${listenerName(listener)}.`;
    const key = `${prefix}ssl.${locationOf ? `${locationOf}.location` : `${passwordOf}.password`}`.toLowerCase();
    const path = join(directory, fileName);
    const given = setup.value(key);
    if (!hasTls) notes.push(`${variable}: no effect, no listener uses TLS`);
    else if (given !== undefined) {
      // A location that is set to the same file needs no note. A password never equals the path, so it always gets one.
      if (given !== path) notes.push(`${variable}: no effect, ${key} is set`);
    } else if (variable.includes("SSL_TRUSTSTORE_") && !existsSync(path)) {
      // The scripts need a trust store only for client certificates, so its absence is an error only if those are requested.
      notes.push(`${variable}: no effect, ${path} does not exist`);
      if (/^(required|requested)$/i.test(setup.value(`${prefix}ssl.client.auth`) ?? ""))
        problems.push(missing(variable, path));
    } else if (!existsSync(path)) problems.push(missing(variable, path));
    else setup.setDefault(key, locationOf ? path : (setup.read(path, variable) ?? ""), variable);
  }
}

const missing = (variable: string, path: string) => `${variable}: ${path} does not exist; mount the file there`;

/** In a variable, three underscores stand for a hyphen, and two for an underscore. A single one is kept. */
const listenerName = (part: string) => part.replaceAll("___", "-").replaceAll("__", "_");
