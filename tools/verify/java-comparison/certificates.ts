import { generateKeyPairSync } from "node:crypto";
import forge from "node-forge";
import { certifyKey, createAuthority, issueCertificate } from "@moldau/tls";

/** A key with its chain, as PEM. */
export interface Identity {
  readonly type: "rsa" | "ec";
  readonly key: string;
  readonly certificate: string;
  /** The intermediate CA and the root. */
  readonly issuers: readonly string[];
}

export async function createIdentities(): Promise<Identity[]> {
  const root = await createAuthority("CN=Root,O=Example");
  const intermediate = await issueCertificate(root, { subject: "CN=Intermediate", isAuthority: true });
  const pairs = {
    rsa: generateKeyPairSync("rsa", { modulusLength: 2048 }),
    ec: generateKeyPairSync("ec", { namedCurve: "P-256" }),
  };
  return (["rsa", "ec"] as const).map((type) => ({
    type,
    key: pairs[type].privateKey.export({ type: "pkcs8", format: "pem" }) as string,
    certificate: certifyKey(intermediate, pairs[type].publicKey, {
      subject: `CN=Weber\\, Jörg,OU=${type}`,
      addresses: ["127.0.0.1"],
    }),
    issuers: [intermediate.certificate, root.certificate],
  }));
}

/** An RSA key with a self-signed certificate without extensions. node-forge reads no other, and Moldau's do not allow RSA key exchange. */
export function selfSigned({ type, key }: Identity): Identity {
  const privateKey = forge.pki.privateKeyFromPem(key);
  const certificate = forge.pki.createCertificate();
  certificate.publicKey = forge.pki.setRsaPublicKey(privateKey.n, privateKey.e);
  certificate.validity.notAfter = new Date(Date.now() + 86_400_000);
  certificate.setSubject([{ name: "commonName", value: "self" }]);
  certificate.setIssuer(certificate.subject.attributes);
  certificate.sign(privateKey, forge.md.sha256.create());
  return { type, key, certificate: forge.pki.certificateToPem(certificate), issuers: [] };
}

/** The settings for a key store with this identity. */
export function pemSettings({ key, certificate, issuers }: Identity): Record<string, string> {
  return {
    "ssl.keystore.type": "PEM",
    "ssl.keystore.key": key,
    "ssl.keystore.certificate.chain": [certificate, ...issuers].join(""),
  };
}
