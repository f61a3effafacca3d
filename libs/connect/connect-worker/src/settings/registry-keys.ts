import type { SaslOptions } from "@moldau/client";

/** A converter's keys for a registry that authenticates the cluster's users. */
export function registryKeysOf(registry: {
  url: string;
  caPem?: string | undefined;
  sasl?: SaslOptions | undefined;
}): Record<string, string> {
  const { url, caPem, sasl } = registry;
  const keys: Record<string, string> = { "schema.registry.url": url };
  if (caPem !== undefined) keys["schema.registry.ssl.truststore.certificates"] = caPem;
  if (sasl !== undefined && "password" in sasl) {
    keys["basic.auth.credentials.source"] = "USER_INFO";
    keys["basic.auth.user.info"] = `${sasl.username}:${sasl.password}`;
  }
  return keys;
}
