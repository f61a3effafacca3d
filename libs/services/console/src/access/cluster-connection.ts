import { readFile } from "node:fs/promises";
import { rootCertificates } from "node:tls";
import { decodeFile, parseClientFile } from "@moldau/base";
import { type ClientOptions, optionsFromProperties } from "@moldau/client";
import type { ConsoleSettings, KnownNode } from "@moldau/console-api";
import { HttpError } from "@moldau/services-kit";

/** How the console's clients reach the cluster. */
export interface ClusterConnection {
  client: ClientOptions;
  /** Whether the listener uses SASL, so that users must log in. */
  hasLogins: boolean;
  /** The claim of a token that names the user. */
  subjectClaim: string | undefined;
}

/** Short, because a person is waiting for the response. */
const TIMEOUT_MS = 8_000;

/**
 * Chooses the gateway listener, and the TLS settings, with which the console's users reach the cluster. A SASL listener is
 * preferred, so that an unauthenticated listener does not leave the console open too. The client file overrides the choice.
 * @throws HttpError
 */
export async function chooseConnection(
  settings: Pick<ConsoleSettings, "clientConfig" | "authority" | "requiresLogin" | "subjectClaimOf">,
  nodes: readonly KnownNode[],
): Promise<ClusterConnection> {
  const gateways = nodes.filter(({ roles }) => roles.includes("gateway"));
  // A named pool may be in another network.
  const hasDefaultPool = gateways.some(({ pool, state }) => !pool && state === "up");
  const listeners = gateways
    .filter(({ pool }) => !pool || !hasDefaultPool)
    .sort((a, b) => Number(b.state === "up") - Number(a.state === "up"))
    .flatMap((node) => node.listeners);
  const chosen =
    listeners.find(({ hasLogins }) => hasLogins) ?? listeners.find(({ hasTls }) => !hasTls) ?? listeners[0];
  if (chosen === undefined)
    throw new HttpError(503, "no gateway is known yet; /readyz reports what this process is waiting for");
  const properties = await readProperties(settings.clientConfig);
  const protocol = properties.get("security.protocol")?.trim().toUpperCase();
  const hasLogins = protocol?.startsWith("SASL") ?? chosen.hasLogins;
  if (settings.requiresLogin && !hasLogins) {
    throw new HttpError(
      403,
      "moldau.console.access=network needs a SASL listener; in a fully trusted network, set moldau.cluster.insecure=true instead",
    );
  }
  // Credentials in the file are ignored, because each user authenticates individually.
  properties.set("security.protocol", (protocol?.endsWith("SSL") ?? chosen.hasTls) ? "SSL" : "PLAINTEXT");
  const { bootstrap, tls } = await optionsFromProperties(properties);
  const trusted = settings.authority === "" ? undefined : [settings.authority, rootCertificates.join("\n")];
  const own = typeof tls === "object" ? tls : {};
  // With SASL, the user is the principal, and a certificate only establishes the connection.
  if (!hasLogins && (own.cert ?? own.key) !== undefined) {
    throw new HttpError(
      403,
      "every user would have the permissions of the certificate in moldau.console.client.config; use a SASL listener, or remove the key store from that file",
    );
  }
  return {
    hasLogins,
    subjectClaim: properties.get("sasl.oauthbearer.sub.claim.name")?.trim() || settings.subjectClaimOf(chosen.name),
    client: {
      bootstrap: bootstrap ?? listeners.filter(({ name }) => name === chosen.name).map(({ address }) => address),
      tls: tls && { ...own, ca: own.ca ?? trusted },
      clientId: "moldau-console",
      timeoutMs: TIMEOUT_MS,
    },
  };
}

async function readProperties(path: string): Promise<Map<string, string>> {
  if (path === "") return new Map();
  try {
    return parseClientFile(decodeFile(await readFile(path)));
  } catch (error) {
    throw new HttpError(503, `cannot read moldau.console.client.config: ${(error as Error).message}`);
  }
}
