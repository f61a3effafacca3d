import { randomBytes } from "node:crypto";
import { readFile } from "node:fs/promises";
import type { Authentication } from "@moldau/apply";
import { issueCertificate } from "@moldau/tls";
import { TRUSTED_FILE } from "../cluster-access";
import { clientSecretOf } from "../core/client-secret";
import type { CustomResource } from "../core/objects";
import { openSecret } from "../kubernetes/secrets";
import { isCurrent, openClientsCa, pairOf } from "./certificates";
import type { Context } from "./loop";

/** Brings the Secret beside a KafkaUser up to date, and returns the password in it. It reads only the user's namespace. */
export async function provideCredentials(
  { api, settings }: Context,
  user: CustomResource,
  { type, secretKeyRef }: Authentication,
): Promise<string | undefined> {
  if (type === "tls-external") return undefined;
  if (!settings.isSecured) throw new Error("this cluster has no authentication, because security.enabled is false");
  const { name } = user.metadata;
  const namespace = user.metadata.namespace!;
  const secret = await openSecret(api, { name, namespace });
  // The owner is matched by name, because a resource that is restored from a backup has another uid.
  const isOwned = secret.object?.metadata.ownerReferences?.some(
    (each) => each.kind === user.kind && each.name === name,
  );
  if (secret.object && !isOwned)
    throw new Error(`the Secret ${name} exists and does not belong to this user; rename one of them`);
  const common = { user: name, trusted: await readFile(TRUSTED_FILE, "utf8") };

  if (type === "tls") {
    const bootstrap = settings.mutualTlsBootstrap;
    if (!bootstrap) throw new Error("no listener accepts certificates; set security.clientCertificates in the chart");
    const authority = pairOf(await openClientsCa(api, settings));
    if (!authority) throw new Error("the clients' CA does not exist yet");
    const former = pairOf(secret, "user");
    const credential =
      former && isCurrent(former, authority) ? former : await issueCertificate(authority, { subject: `CN=${name}` });
    await secret.write(clientSecretOf({ ...common, bootstrap, credential }), user);
    return undefined;
  }

  const password = secretKeyRef
    ? (await openSecret(api, { name: secretKeyRef.name, namespace })).entries[secretKeyRef.key]
    : secret.entries.password || randomBytes(24).toString("hex");
  if (typeof password !== "string" || password === "")
    throw new Error(`this namespace has no Secret ${secretKeyRef!.name} with the key ${secretKeyRef!.key}`);
  const credential = { mechanism: type.toUpperCase(), password };
  await secret.write(clientSecretOf({ ...common, bootstrap: settings.bootstrap, credential }), user);
  return password;
}
