import { X509Certificate } from "node:crypto";
import { readFile } from "node:fs/promises";
import tls from "node:tls";
import { decodeFile } from "@moldau/base";
import { ObjectStoreError } from "../object-store-error";

/** Trusts the CAs of a PEM file in addition to those that Node trusts. */
export async function trustIncluding(bundlePath: string): Promise<tls.SecureContext> {
  let bundle: string[];
  try {
    bundle = certificatesIn(decodeFile(await readFile(bundlePath))).map((pem) => new X509Certificate(pem).toString());
    if (bundle.length === 0) throw new Error("it contains no PEM certificate");
  } catch (error) {
    throw new ObjectStoreError(
      "settings",
      `cannot use the CA bundle ${bundlePath} (${(error as Error).message}); correct AWS_CA_BUNDLE or the profile's ca_bundle`,
    );
  }
  return tls.createSecureContext({ ca: [...new Set([...(await defaultCertificates()), ...bundle])] });
}

/**
 * The CAs that Node trusts. The option `ca` replaces them, so they have to be listed again. Node can list them itself from
 * version 22.15.
 */
async function defaultCertificates(): Promise<readonly string[]> {
  const listed = (tls as { getCACertificates?(): string[] }).getCACertificates?.();
  if (listed) return listed;
  const extraPath = process.env.NODE_EXTRA_CA_CERTS;
  // Node has already warned about a file that it cannot read.
  const extra = extraPath ? await readFile(extraPath, "utf8").catch(() => "") : "";
  return [...tls.rootCertificates, ...certificatesIn(extra)];
}

function certificatesIn(text: string): string[] {
  return text.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? [];
}
