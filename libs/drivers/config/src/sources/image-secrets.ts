// What the start scripts of apache/kafka and confluentinc/cp-kafka derive from their variables. Source: `configure` in both images.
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

/** A broker without `listeners` listens on all interfaces, at the ports that it advertises. */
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
  for (const [variable, name] of Object.entries(setup.env)) {
    const match = secretsVariable.exec(variable);
    if (match === null || !name) continue;
    const [, listener, store, protectedStore] = match;
    const prefix = listener === undefined ? "" : `listener.name.${listenerName(listener)}.`;
    const key = `${prefix}ssl.${store ? `${store}.location` : `${protectedStore}.password`}`.toLowerCase();
    const path = join(directory, name);
    const given = setup.value(key);
    if (!hasTls) notes.push(`${variable}: no effect, no listener uses TLS`);
    else if (given !== undefined) {
      if (given !== path) notes.push(`${variable}: no effect, ${key} is set`);
    } else if (variable.includes("SSL_TRUSTSTORE_") && !existsSync(path)) {
      // The scripts need a trust store only for client certificates. Its absence is rejected where a listener asks for them.
      notes.push(`${variable}: no effect, ${path} does not exist`);
      if (/^(required|requested)$/i.test(setup.value(`${prefix}ssl.client.auth`) ?? ""))
        problems.push(missing(variable, path));
    } else if (!existsSync(path)) problems.push(missing(variable, path));
    else setup.setDefault(key, store ? path : (setup.read(path, variable) ?? ""), variable);
  }
}

const missing = (variable: string, path: string) => `${variable}: ${path} does not exist; mount the file there`;

const listenerName = (part: string) => part.replaceAll("___", "-").replaceAll("__", "_");
