import { readFile } from "node:fs/promises";
import { rootCertificates } from "node:tls";
import { parseClientFile } from "@moldau/base";
import { type ClientOptions, optionsFromProperties } from "@moldau/client";
import { textOf } from "@moldau/config";
import type { ConsoleSettings, KnownNode } from "@moldau/console-api";
import { HttpError } from "@moldau/services-kit";

/** How the console's clients reach the cluster. */
export interface Entrance {
  client: ClientOptions;
  hasLogins: boolean;
  /** The claim of a token that names the user. */
  subjectClaim: string | undefined;
}

/** A person waits for the answer. */
const TIMEOUT_MS = 8_000;

/** Prefers a listener with logins, so that an open one beside it does not make the console open too. @throws HttpError */
export async function findEntrance(
  settings: Pick<ConsoleSettings, "clientConfig" | "authority" | "requiresLogin" | "subjectClaimOf">,
  nodes: readonly KnownNode[],
): Promise<Entrance> {
  const listeners = nodes
    .filter(({ roles }) => roles.includes("gateway"))
    .sort((a, b) => Number(b.state === "up") - Number(a.state === "up"))
    .flatMap((node) => node.listeners);
  const chosen =
    listeners.find(({ hasLogins }) => hasLogins) ?? listeners.find(({ hasTls }) => !hasTls) ?? listeners[0];
  if (chosen === undefined)
    throw new HttpError(503, "no gateway is known yet; /readyz says what this process waits for");
  const given = await readProperties(settings.clientConfig);
  const protocol = given.get("security.protocol")?.trim().toUpperCase();
  const hasLogins = protocol?.startsWith("SASL") ?? chosen.hasLogins;
  if (settings.requiresLogin && !hasLogins) {
    throw new HttpError(
      403,
      "moldau.console.access=network needs a listener with logins (SASL); in a network where you trust everybody, set moldau.cluster.insecure=true instead",
    );
  }
  // A login in the file is ignored: each visitor has their own.
  given.set("security.protocol", (protocol?.endsWith("SSL") ?? chosen.hasTls) ? "SSL" : "PLAINTEXT");
  const { bootstrap, tls } = await optionsFromProperties(given);
  const trusted = settings.authority === "" ? undefined : [settings.authority, rootCertificates.join("\n")];
  const own = typeof tls === "object" ? tls : {};
  // With SASL the visitor is the principal, and a certificate only opens the connection.
  if (!hasLogins && (own.cert ?? own.key) !== undefined) {
    throw new HttpError(
      403,
      "every visitor would have the permissions of the certificate in moldau.console.client.config; use a SASL listener, or remove the key store from that file",
    );
  }
  return {
    hasLogins,
    subjectClaim: given.get("sasl.oauthbearer.sub.claim.name")?.trim() || settings.subjectClaimOf(chosen.name),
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
    return parseClientFile(textOf(await readFile(path)));
  } catch (error) {
    throw new HttpError(503, `cannot read moldau.console.client.config: ${(error as Error).message}`);
  }
}
