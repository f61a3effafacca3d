import { type Access, ConfigError } from "@moldau/connect";
import { checkedLookup, checkHost, checkHttpUrl, registryCredentials } from "@moldau/connectors-kit";
import { createRegistryClient, type RegistryClient } from "@moldau/serdes";
import type { RegistryConfig } from "./registry-keys";

const CACHE_BYTES_MAX = 16 << 20;
const TIMEOUT_MS = 10_000;
const SSL = "schema.registry.ssl.";

/** @throws ConfigError */
export async function openRegistry(config: RegistryConfig, access: Access): Promise<RegistryClient> {
  const key = "schema.registry.url";
  for (const url of config[key]) {
    const problem = checkHttpUrl(url);
    if (problem !== undefined) throw new ConfigError(`${key} is invalid. ${problem}`, { key });
    // This covers literal addresses, and gives a clear error early. Each connection checks its name again.
    await checkHost(access, new URL(url));
  }
  const pem = config[`${SSL}truststore.certificates`];
  // The client would take other text for the name of a file.
  if (pem && !pem.includes("-----BEGIN ")) {
    throw new ConfigError(`${SSL}truststore.certificates must be PEM text.`, { key: `${SSL}truststore.certificates` });
  }
  const fileOf = async (path: string | undefined) => (path ? access.path(path) : undefined);
  return createRegistryClient({
    url: config[key],
    // SASL_INHERIT is rejected: it would send the worker's password to a URL that a connector's owner chooses.
    auth: registryCredentials((name) => config[name as keyof RegistryConfig] as string | undefined),
    lookup: checkedLookup(access),
    timeoutMs: TIMEOUT_MS,
    cacheBytesMax: CACHE_BYTES_MAX,
    tls: {
      ca: pem || (await fileOf(config[`${SSL}truststore.location`])),
      caPassphrase: config[`${SSL}truststore.password`],
      cert: await fileOf(config[`${SSL}keystore.location`]),
      passphrase: config[`${SSL}keystore.password`] ?? config[`${SSL}key.password`],
      keyPassphrase: config[`${SSL}key.password`],
    },
  });
}
