// Determines the address and credentials of the registry or other HTTP service that a command uses. The properties are those of
// Confluent's clients.
import type { SaslOptions } from "@moldau/client";
import { registryCredentials } from "@moldau/http-client";
import type { RegistryAuth, RegistryClient, RegistryOptions } from "@moldau/serdes";
import { Option } from "commander";
import { readSettings, type Target } from "../connection/target";
import { usageError } from "../errors";
import type { Session } from "../session";
import type { Terminal } from "../terminal/terminal";

/** An HTTP service that authenticates the cluster's users. */
export interface HttpService {
  readonly name: string;
  /** The prefix of its keys in a profile, such as `url`. */
  readonly prefix: string;
  /** The environment variable with its URL. */
  readonly variable: string;
  /** Where `moldau up` serves it. With `--secure` the scheme is https. */
  readonly defaultUrl: string;
}

const DEFAULT_REGISTRY = "http://127.0.0.1:8081";
const PREFIX = "schema.registry.";
export const SCHEMA_REGISTRY: HttpService = {
  name: "registry",
  prefix: PREFIX,
  variable: "MOLDAU_SCHEMA_REGISTRY",
  defaultUrl: DEFAULT_REGISTRY,
};
export const SQL_SERVER: HttpService = {
  name: "SQL server",
  prefix: "ksql.server.",
  variable: "MOLDAU_SQL_SERVER",
  defaultUrl: "http://127.0.0.1:8088",
};
export const CONNECT_WORKER: HttpService = {
  name: "worker",
  prefix: "connect.",
  variable: "MOLDAU_CONNECT",
  defaultUrl: "http://127.0.0.1:8083",
};
const THIS_MACHINE = "localhost";

export function registryOption(): Option {
  const others = `env MOLDAU_SCHEMA_REGISTRY, else the profile's ${PREFIX}url, else ${DEFAULT_REGISTRY}`;
  return new Option("--registry <url>", `address of the schema registry; ${others}`);
}

export async function registryOf(session: Session, { registry }: { registry?: string }): Promise<RegistryClient> {
  const { createRegistryClient } = await import("@moldau/serdes");
  const options = await registryOptions(await session.target(), registry, session.terminal);
  return createRegistryClient({ ...options, timeoutMs: session.settings().timeoutMs });
}

/**
 * Moldau's registry authenticates the cluster's users, so the cluster's credentials are used unless the properties have separate
 * ones. Credentials are sent only to the hosts of the bootstrap servers, or to the URL in the properties. If the cluster uses
 * TLS, its credentials are never sent to another machine over plain HTTP.
 */
export async function registryOptions(
  target: Target,
  given: string | undefined,
  terminal: Terminal,
  service: HttpService = SCHEMA_REGISTRY,
): Promise<RegistryOptions> {
  const { properties, bootstrap } = target;
  const { prefix, variable, defaultUrl } = service;
  const settings = new Map(
    [...properties].flatMap(([key, value]) => (key.startsWith(prefix) ? [[key.slice(prefix.length), value]] : [])),
  );
  const read = (key: string) => settings.get(key) ?? properties.get(key);
  const configuredUrls = urlsOf(settings.get("url") ?? "", service);
  const hosts = urlsOf(bootstrap.join(), service).map(hostOf);
  const preset = target.tls && hosts.includes(THIS_MACHINE) ? defaultUrl.replace("http:", "https:") : defaultUrl;
  const urls = urlsOf(given || terminal.env[variable] || settings.get("url") || preset, service);
  const isTrustedAddress = urls.every(
    (url) => configuredUrls.some(({ origin }) => origin === url.origin) || hosts.includes(hostOf(url)),
  );
  const isPlainHttpToOtherMachine =
    target.tls && urls.some((url) => url.protocol === "http:" && hostOf(url) !== THIS_MACHINE);
  const hasOwnTls = [...settings.keys()].some((key) => key.startsWith("ssl."));
  const clusterLogin = isPlainHttpToOtherMachine ? undefined : loginOf(target.sasl);
  return {
    url: urls.map(String),
    auth: isTrustedAddress ? (registryCredentials(read) ?? clusterLogin) : undefined,
    tls: hasOwnTls
      ? (await readSettings(settings.set("security.protocol", "SSL"), terminal)).tls
      : isTrustedAddress && target.tls,
  };
}

function urlsOf(list: string, { name, defaultUrl }: HttpService): URL[] {
  return (list.match(/[^,\s]+/g) ?? []).map((text) => {
    const whole = text.includes("://") ? text : `http://${text}`;
    if (!URL.canParse(whole)) throw usageError(`the ${name}'s address must look like ${defaultUrl}`);
    return new URL(whole);
  });
}

function hostOf({ hostname }: URL): string {
  return ["localhost", "127.0.0.1", "[::1]"].includes(hostname) ? THIS_MACHINE : hostname;
}

function loginOf(sasl: SaslOptions | undefined): RegistryAuth | undefined {
  if (sasl === undefined) return undefined;
  return "token" in sasl ? { token: () => sasl.token() } : { username: sasl.username, password: sasl.password };
}
