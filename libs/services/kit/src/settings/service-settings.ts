// The keys that Confluent's HTTP services have in common. Source: RestConfig of rest-utils.
import { networkInterfaces } from "node:os";
import { formatAddress } from "@moldau/base";
import { type ClientOptions, optionsFromProperties } from "@moldau/client";
import { registryCredentials } from "@moldau/http-client";
import { type TlsSettings, tlsSettingsOf } from "@moldau/tls";
import type { ListenOptions } from "../listen";
import type { ServiceKeys } from "./declared-keys";
import type { Properties } from "./properties";

export type Endpoint = Pick<ListenOptions, "host" | "port" | "tls">;

/** The keys that a service shares with the roles. `@moldau/config` defines them. */
export const TELEMETRY_KEYS = [
  "moldau.audit.log.file",
  "moldau.log.level",
  "moldau.log.file",
  "moldau.log.file.max.bytes",
  "moldau.log.file.max.count",
  "moldau.otlp.endpoint",
  "moldau.trace.sample.ratio",
  "moldau.trace.parent.max.per.second",
] as const;

/**
 * The declarations of these keys. Only the first has documentation, so that they share one row in the service's reference
 * table.
 */
export const TELEMETRY_DECLARATIONS = {
  ...(Object.fromEntries(TELEMETRY_KEYS.map((key) => [key, { type: "string" }])) as object),
  [TELEMETRY_KEYS[0]]: {
    type: "string",
    defaultText: "As for the roles",
    documentation: "[Logs and traces](../reference/configuration.md).",
  },
} as const satisfies ServiceKeys;

export const HTTP_KEYS = {
  listeners: { type: "list" },
  port: { type: "int", min: 0 },
  "authentication.method": { type: "string", values: ["none", "basic", "bearer"] },
  "ssl.client.authentication": { type: "string", values: ["none", "requested", "required"] },
  "ssl.client.auth": { type: "string", values: ["none", "requested", "required", "true", "false"] },
} as const satisfies ServiceKeys;

interface ClusterKeys {
  readonly bootstrapKey: string;
  /** The prefixes of the keys for TLS and SASL. */
  readonly prefix: string;
  /** The cluster to use if the keys name none. */
  readonly otherwise: ClientOptions | undefined;
}

/** The options with which a service reaches the cluster. The credentials of `otherwise` apply only to its own bootstrap servers. */
export async function clientOf(
  properties: Properties,
  { bootstrapKey, prefix, otherwise = { bootstrap: ["127.0.0.1:9092"] } }: ClusterKeys,
): Promise<ClientOptions> {
  const keys = new Map(properties.under(prefix, /^(?:security\.protocol|sasl\.|ssl\.|default\.api\.timeout\.ms)/));
  const named = properties.list(bootstrapKey).map((each) => each.replace(/^\w+:\/\//, ""));
  const base = named.length === 0 || named.join() === otherwise.bootstrap.join() ? otherwise : { bootstrap: named };
  // The file may also be meant for the service's own callers, so it is read only if the keys have no credentials.
  const needsFile =
    /^sasl/i.test(keys.get("security.protocol") ?? "") && !keys.has("sasl.jaas.config") && !keys.has("sasl.username");
  return {
    ...base,
    ...(await optionsFromProperties(keys, { loginFile: needsFile ? properties.jaasFile() : undefined })),
  };
}

/**
 * The credentials and TLS settings for a schema registry, from the keys with these prefixes. The first prefix takes precedence.
 * @param inherited applies with `SASL_INHERIT`, and without `ssl.` keys
 */
export async function registryAccessOf(
  properties: Properties,
  prefixes: readonly [string, ...string[]],
  inherited: Pick<ClientOptions, "sasl" | "tls">,
) {
  const read = (key: string) => prefixes.map((prefix) => properties.text(prefix + key)).find(Boolean);
  const ssl = properties.under(prefixes[0], /^ssl\./);
  const own = ssl.length > 0 && (await optionsFromProperties(new Map([...ssl, ["security.protocol", "SSL"]])));
  return { auth: registryCredentials(read, inherited.sasl), tls: (own || inherited).tls };
}

/** Whether callers must authenticate: as `authentication.method` says, and by default if the service itself uses SASL. */
export function needsAuthentication(properties: Properties, { sasl, tls }: ClientOptions): boolean {
  const method = properties.declared(HTTP_KEYS).get("authentication.method");
  if (method !== undefined) return method !== "none";
  if (sasl === undefined && typeof tls === "object" && (tls.cert ?? tls.key) !== undefined) {
    throw new Error(
      "every caller would have the permissions of the service's certificate; use a SASL listener of the cluster, or allow this with authentication.method=NONE",
    );
  }
  return sasl !== undefined;
}

export function listenersOf(properties: Properties, usualPort: number): Endpoint[] {
  const tls = tlsOf(properties);
  const declared = properties.declared(HTTP_KEYS);
  const given = declared.get("listeners");
  const otherwise = formatAddress(properties.defaultHost, declared.get("port") ?? usualPort);
  return (given.length > 0 ? given : [otherwise]).map((listener) => {
    const [, scheme, address] = /^(?:(https?):\/\/)?(.*?)\/?$/is.exec(listener)!;
    const endpoint = endpointOf(address!);
    if (endpoint === undefined) {
      throw new Error(`cannot listen at ${listener}: expected host:port, http://host:port or https://host:port`);
    }
    const isSecure = scheme === undefined ? tls.keystore !== undefined : scheme.toLowerCase() === "https";
    return { ...endpoint, tls: isSecure ? tls : undefined };
  });
}

/** Reads `host:port`, where an empty host stands for every address. Undefined for anything else. */
export function endpointOf(address: string): Pick<Endpoint, "host" | "port"> | undefined {
  const [, v6, host, port] = /^(?:\[([^\]]+)\]|([^:/]*)):(\d+)$/.exec(address) ?? [];
  return port === undefined || Number(port) > 65_535
    ? undefined
    : { host: v6 ?? (host || everyAddress()), port: Number(port) };
}

/** `::` accepts IPv4 connections too, but cannot be bound on a machine without IPv6. */
function everyAddress(): string {
  const addresses = Object.values(networkInterfaces()).flat();
  return addresses.some((address) => address?.family === "IPv6") ? "::" : "0.0.0.0";
}

function tlsOf(properties: Properties): TlsSettings {
  const keys = new Map(properties.under("", /^ssl\./));
  const declared = properties.declared(HTTP_KEYS);
  const mode = declared.get("ssl.client.authentication") ?? declared.get("ssl.client.auth");
  if (mode === "true") keys.set("ssl.client.auth", "required");
  else keys.set("ssl.client.auth", mode === undefined || mode === "false" ? "none" : mode);
  return tlsSettingsOf((key) => keys.get(key));
}

/** Replaces a wildcard host by an address of this machine. It avoids the host name, which other containers often cannot resolve. */
export function reachable(host: string): string {
  if (host !== "0.0.0.0" && host !== "::") return host;
  const outer = Object.values(networkInterfaces()).flatMap((each) => each?.filter(({ internal }) => !internal) ?? []);
  const chosen =
    outer.find(({ family }) => family === "IPv4") ?? outer.find(({ scopeid }) => host === "::" && !scopeid);
  return chosen?.address ?? "127.0.0.1";
}
