// The operator's loops that create and renew certificates in Kubernetes Secrets: the cluster's certificate authority (CA), the
// certificates that it signs, and a separate CA for users. A CA keeps its key when it is renewed. Old and new certificates then
// accept each other, so a renewal can stop after any write.
import { X509Certificate } from "node:crypto";
import { type CertificateAndKey, createAuthority, issueCertificate, renewAuthority } from "@moldau/tls";
import type { OperatorSettings, Release, WantedCertificate } from "../core/release";
import { type OpenSecret, openSecret, type SecretApi } from "../kubernetes/secrets";
import type { Context, Loop } from "./loop";

type Settings = Pick<OperatorSettings, "name" | "namespace" | "certificates">;
type Announce = (message: string) => Promise<void>;

export function certificateLoops({ api, settings, report, self }: Context): Loop[] {
  const announce: Announce = (message) => report(self, "Changed", message);
  const pauseMs = 1000 * settings.resyncSeconds;
  const loops: Loop[] = [];
  if (Object.keys(settings.certificates).length > 0)
    loops.push({ name: "certificates", pauseMs, pass: () => renewCertificates(api, settings, announce) });
  if (settings.mutualTlsBootstrap) {
    const pass = async () =>
      void (await currentAuthority(await openClientsCa(api, settings), `Moldau clients ${settings.name}`, announce));
    loops.push({ name: "the clients' CA", pauseMs, pass });
  }
  return loops;
}

/** Users have a separate CA, so that none of their certificates can pass for a node or a listener. */
export function openClientsCa(api: SecretApi, { name, namespace }: Release): Promise<OpenSecret> {
  return openSecret(api, { name: `${name}-clients-ca`, namespace });
}

export function pairOf({ entries }: OpenSecret, stem = "tls"): CertificateAndKey | undefined {
  const [certificate, key] = [entries[`${stem}.crt`], entries[`${stem}.key`]];
  return certificate && key ? { certificate, key } : undefined;
}

/** Whether the authority has signed the certificate, and its renewal is not due. */
export function isCurrent(
  { certificate }: CertificateAndKey,
  authority: CertificateAndKey,
  renewalMs?: number,
): boolean {
  const parsed = new X509Certificate(certificate);
  return !isDue(parsed, renewalMs) && parsed.verify(new X509Certificate(authority.certificate).publicKey);
}

/**
 * Renews the cluster's CA if it is due, and then each certificate that is missing, due, or lacks a name. It changes nothing if
 * an existing Secret does not trust that CA, because new certificates would not be accepted.
 */
export async function renewCertificates(api: SecretApi, settings: Settings, announce: Announce): Promise<void> {
  const { namespace } = settings;
  const leaves = await Promise.all(
    Object.entries(settings.certificates).map(async ([name, wanted]) => {
      const secret = await openSecret(api, { name, namespace });
      return { name, wanted, secret, trusted: certificatesIn(secret.entries["ca.crt"] ?? "") };
    }),
  );
  const caName = `${settings.name}-ca`;
  const caSecret = await openSecret(api, { name: caName, namespace });
  const [storedCa] = certificatesIn(pairOf(caSecret)?.certificate ?? "");
  const isOurs = ({ publicKey }: X509Certificate) => storedCa?.publicKey.equals(publicKey) === true;
  const foreign = leaves.find(({ secret, trusted }) => secret.object && !trusted.some(isOurs));
  if (foreign) {
    throw new Error(
      `nothing is renewed, because the Secret ${caName} does not hold the CA of ${foreign.name}; ` +
        `import it with kubectl -n ${namespace} create secret tls ${caName} --cert certs/ca.crt --key certs/ca.key`,
    );
  }
  const authority = await currentAuthority(caSecret, `Moldau cluster ${settings.name}`, announce);
  for (const { name, wanted, secret, trusted } of leaves) {
    const former = pairOf(secret);
    const { names, isComplete } = namesOf(wanted, former);
    const { certificate, key } =
      former && isComplete && isCurrent(former, authority)
        ? former
        : await issueCertificate(authority, { subject: `CN=${wanted.commonName ?? settings.name}`, ...names });
    const bundle = [new X509Certificate(authority.certificate), ...trusted.filter((each) => !isOurs(each))].join("");
    if (await secret.write({ "tls.crt": certificate, "tls.key": key, "ca.crt": bundle }))
      await announce(`the Secret ${name} has new certificates`);
  }
}

async function currentAuthority(secret: OpenSecret, name: string, announce: Announce): Promise<CertificateAndKey> {
  const former = pairOf(secret);
  if (former && !isDue(new X509Certificate(former.certificate))) return former;
  const authority = former ? renewAuthority(former) : await createAuthority(name);
  await secret.write({ "tls.crt": authority.certificate, "tls.key": authority.key });
  await announce(`the CA "${name}" was ${former ? "renewed" : "created"}`);
  return authority;
}

/**
 * Returns the names for a new certificate. The former certificate's host names stay, because clients may use names that the
 * chart does not know.
 */
function namesOf({ dnsNames = [], ipAddresses = [], uris }: WantedCertificate, former: CertificateAndKey | undefined) {
  const entries = (former && new X509Certificate(former.certificate).subjectAltName?.split(", ")) ?? [];
  const of = (type: string) => entries.flatMap((entry) => (entry.startsWith(type) ? entry.slice(type.length) : []));
  const [hosts, addresses] = [of("DNS:"), of("IP Address:")];
  return {
    names: {
      dnsNames: [...new Set([...dnsNames, ...hosts])],
      addresses: [...new Set([...ipAddresses, ...addresses])],
      uris,
    },
    isComplete: dnsNames.every((each) => hosts.includes(each)) && ipAddresses.every((each) => addresses.includes(each)),
  };
}

/** By default, a certificate is renewed in the last third of its life. */
function isDue({ validFrom, validTo }: X509Certificate, renewalMs?: number): boolean {
  return Date.parse(validTo) - Date.now() < (renewalMs ?? (Date.parse(validTo) - Date.parse(validFrom)) / 3);
}

function certificatesIn(pem: string): X509Certificate[] {
  return pem
    .split(/(?=-----BEGIN CERTIFICATE)/)
    .flatMap((each) => (each.startsWith("-----") ? new X509Certificate(each) : []));
}
