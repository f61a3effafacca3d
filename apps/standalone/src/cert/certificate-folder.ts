import { X509Certificate } from "node:crypto";
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { nodeCertificateFiles, UsageError } from "@moldau/host";
import { type CertificateAndKey, createAuthority } from "@moldau/tls";

/**
 * The files of a cluster's certificate authority (CA). The CA's folder has a subfolder for each certificate that it has issued.
 * The subfolders of nodes are copied to their machines, but `ca.key` never is.
 */
export const authorityFiles = { certificate: "ca.crt", key: "ca.key" } as const;
const { certificate: CERTIFICATE, key: KEY, authorities: TRUSTED } = nodeCertificateFiles;

export const JOINED_PREFIX = "joined-node-";

/** Writes a file atomically. Keys may be read by their owner only. */
export function writePem(path: string, text: string): void {
  rmSync(`${path}.new`, { force: true });
  writeFileSync(`${path}.new`, text, { mode: text.includes("PRIVATE KEY") ? 0o600 : 0o644 });
  renameSync(`${path}.new`, path);
}

/** The CA in a folder. @throws UsageError */
export function readAuthority(folder: string): CertificateAndKey {
  const read = (name: string): string => {
    try {
      return readFileSync(join(folder, name), "utf8");
    } catch (error) {
      throw new UsageError(
        `cannot read ${join(folder, name)} (${(error as NodeJS.ErrnoException).code}): ` +
          "specify the directory of the cluster's CA with --dir",
      );
    }
  };
  return { certificate: read(authorityFiles.certificate), key: read(authorityFiles.key) };
}

/** Returns the CA in a folder, and creates the CA if there is none. */
export async function openAuthority(folder: string, name = "Moldau cluster"): Promise<CertificateAndKey> {
  if (existsSync(join(folder, authorityFiles.certificate))) return readAuthority(folder);
  const authority = await createAuthority(name);
  mkdirSync(folder, { recursive: true });
  writePem(join(folder, authorityFiles.key), authority.key);
  writePem(join(folder, authorityFiles.certificate), authority.certificate);
  return authority;
}

/** Key and certificate in one file, as Kafka's `ssl.keystore.location` wants them. */
export const KEYSTORE = "keystore.pem";

/** Writes what a node, server or client needs into a folder of its own. */
export function writeIssued(
  folder: string,
  issued: CertificateAndKey,
  trusted: string,
  { hasKeystore = existsSync(join(folder, KEYSTORE)) } = {},
): void {
  mkdirSync(folder, { recursive: true });
  writePem(join(folder, TRUSTED), trusted);
  writePem(join(folder, KEY), issued.key);
  writePem(join(folder, CERTIFICATE), issued.certificate);
  if (hasKeystore) writePem(join(folder, KEYSTORE), issued.key + issued.certificate);
}

/** Writes the folder of a node that keeps its private key to itself. */
export function writeCertified(
  folder: string,
  { certificate, trusted }: { certificate: string; trusted: string },
): void {
  mkdirSync(folder, { recursive: true });
  writePem(join(folder, TRUSTED), trusted);
  writePem(join(folder, CERTIFICATE), certificate);
}

/** Whether the folder is the CA's record of a node that has joined with a token. */
export function isJoined(folder: string): boolean {
  return basename(folder).startsWith(JOINED_PREFIX) && !existsSync(join(folder, KEY));
}

/** The folders with certificates that a CA has issued. */
export function issuedFolders(folder: string): string[] {
  return readdirSync(folder, { withFileTypes: true })
    .filter((entry) => entry.isDirectory() && existsSync(join(folder, entry.name, CERTIFICATE)))
    .map(({ name }) => join(folder, name))
    .sort();
}

export function readCertificate(folder: string): X509Certificate {
  return new X509Certificate(readFileSync(join(folder, CERTIFICATE)));
}

/** The certificates in a file with several. */
export function certificatesIn(pem: string): string[] {
  return pem.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----\n?/g) ?? [];
}

/** Replaces the trusted authorities of all folders. */
export function writeTrusted(folder: string, certificates: readonly string[]): void {
  const text = certificates.map((certificate) => `${certificate.trim()}\n`).join("");
  for (const each of issuedFolders(folder)) writePem(join(each, TRUSTED), text);
  writePem(join(folder, authorityFiles.certificate), text);
}
