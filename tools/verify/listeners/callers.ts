// Who calls the cluster, and with which credentials.
import { createSecureContext, type SecureContext } from "node:tls";
import { createAuthority, issueCertificate } from "@moldau/tls";
import type { CallerName } from "./comparison";
import { type Configuration, type Mechanism, mechanismsOf } from "./configurations";
import { type Account, HOST, passwordOf } from "./files";

export interface Credentials {
  readonly tls: { readonly ca: string; readonly cert?: string; readonly key?: string };
  readonly account?: { readonly username: string; readonly password: string };
}

export type Callers = Readonly<Record<CallerName | "admin", Credentials>>;

/** One way to connect. */
export interface Route {
  readonly secureContext: SecureContext | undefined;
  readonly login: { readonly mechanism: Mechanism; readonly username: string; readonly password: string } | undefined;
}

export async function createCallers(): Promise<Callers> {
  // The names of the CAs are equal, so that only the signature tells the impostor's certificate from a node's.
  const [authority, foreign] = await Promise.all([createAuthority("CN=Cluster"), createAuthority("CN=Cluster")]);
  const ca = authority.certificate;
  const credentialsOf = async (name: Account, issuer = authority, password = passwordOf(name)) => {
    const { certificate, key } = await issueCertificate(issuer, { subject: `CN=${name}`, addresses: [HOST] });
    return { tls: { ca, cert: certificate, key }, account: { username: name, password } };
  };
  return {
    anonymous: { tls: { ca } },
    impostor: await credentialsOf("node", foreign, "wrong-password"),
    user: await credentialsOf("user"),
    node: await credentialsOf("node"),
    admin: await credentialsOf("admin"),
  };
}

/** A caller tries plaintext and TLS, without SASL and with each of the cluster's mechanisms, whatever the port's protocol is. */
export function routesOf({ tls, account }: Credentials, configuration: Configuration): Route[] {
  const logins = account ? mechanismsOf(configuration).map((mechanism) => ({ mechanism, ...account })) : [];
  return [undefined, createSecureContext(tls)].flatMap((secureContext) =>
    [undefined, ...logins].map((login) => ({ secureContext, login })),
  );
}
