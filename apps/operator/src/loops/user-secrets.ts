// Maintains the Secret of each KafkaUser, from which its applications read their password or certificate. `provideCredentials`
// chooses the credentials, and keeps those in the Secret if they are still valid. `publishCredentials` writes the Secret later,
// once the cluster accepts them.
import { randomBytes, X509Certificate } from "node:crypto";
import { readFile } from "node:fs/promises";
import type { Authentication, LiveDocument } from "@moldau/apply";
import { type CertificateAndKey, issueCertificate } from "@moldau/tls";
import { TRUSTED_FILE } from "../cluster-access";
import { type ClientAccess, clientSecretOf } from "../core/client-secret";
import type { CustomResource } from "../core/objects";
import { type OpenSecret, openSecret, type SecretApi } from "../kubernetes/secrets";
import { isCurrent, openClientsCa, pairOf } from "./certificates";
import type { Context } from "./loop";

const DAY_MS = 86_400_000;
const VALIDITY_DAYS = 365;

type Credentials = Pick<LiveDocument, "provideCredentials" | "publishCredentials">;
type Access = Pick<ClientAccess, "bootstrap" | "credential">;

/** Gives access to the users' Secrets for one pass over a namespace. `secrets` is used only for that namespace. */
export function userSecrets(
  { api, settings }: Context,
  secrets: SecretApi,
): (resource: CustomResource, user: string) => Credentials {
  let clientsCa: Promise<OpenSecret> | undefined;

  async function withCertificate(
    secret: OpenSecret,
    user: string,
    { validityDays = VALIDITY_DAYS, renewalDays }: Authentication,
  ): Promise<Access> {
    const bootstrap = settings.mutualTlsBootstrap;
    if (!bootstrap) throw new Error("no listener accepts certificates; set security.clientCertificates in the chart");
    const authority = pairOf(await (clientsCa ??= openClientsCa(api, settings)));
    if (!authority) throw new Error("the clients' CA does not exist yet");
    const subject = `CN=${user}`;
    const canBeKept = (pair: CertificateAndKey) => {
      const parsed = new X509Certificate(pair.certificate);
      const days = (Date.parse(parsed.validTo) - Date.parse(parsed.validFrom)) / DAY_MS;
      // No certificate outlasts its CA.
      const isLimitedByCa =
        days < validityDays && parsed.validTo === new X509Certificate(authority.certificate).validTo;
      const renewalMs = renewalDays === undefined || isLimitedByCa ? undefined : renewalDays * DAY_MS;
      const hasWantedLifetime = isLimitedByCa || Math.round(days) === validityDays;
      return parsed.subject === subject && hasWantedLifetime && isCurrent(pair, authority, renewalMs);
    };
    const former = pairOf(secret, "user");
    return {
      bootstrap,
      credential:
        former && canBeKept(former) ? former : await issueCertificate(authority, { subject, days: validityDays }),
    };
  }

  async function withPassword(
    secret: OpenSecret,
    namespace: string,
    { type, secretKeyRef }: Authentication,
  ): Promise<Access> {
    const password = secretKeyRef
      ? (await openSecret(secrets, { name: secretKeyRef.name, namespace })).entries[secretKeyRef.key]
      : secret.entries.password || randomBytes(24).toString("hex");
    if (typeof password !== "string" || password === "")
      throw new Error(`this namespace has no Secret ${secretKeyRef!.name} with the key ${secretKeyRef!.key}`);
    return { bootstrap: settings.bootstrap, credential: { mechanism: type.toUpperCase(), password } };
  }

  return (owner, user) => {
    const { name, namespace = "" } = owner.metadata;
    let write: (() => Promise<unknown>) | undefined;
    return {
      async provideCredentials(authentication) {
        if (authentication.type === "tls-external") return undefined;
        if (!settings.isSecured)
          throw new Error("this cluster has no authentication, because security.enabled is false");
        const secret = await openSecret(secrets, { name, namespace });
        // The owner is matched by name, because a resource that is restored from a backup has another uid.
        const isOwned = secret.object?.metadata.ownerReferences?.some(
          (each) => each.kind === owner.kind && each.name === name,
        );
        if (secret.object && !isOwned)
          throw new Error(`the Secret ${name} exists and does not belong to this user; rename one of them`);
        const access = await (authentication.type === "tls"
          ? withCertificate(secret, user, authentication)
          : withPassword(secret, namespace, authentication));
        const entries = clientSecretOf({ ...access, user, trusted: await readFile(TRUSTED_FILE, "utf8") });
        write = () => secret.write(entries, { owner, template: authentication.template?.secret?.metadata ?? {} });
        return "password" in access.credential ? access.credential.password : undefined;
      },
      publishCredentials: async () => void (await write?.()),
    };
  };
}
