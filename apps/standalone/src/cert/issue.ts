import { isIP } from "node:net";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { alternativeNames, identityUri, type NodeIdentity, UsageError } from "@moldau/host";
import {
  type CertificateAndKey,
  type CertificateRequest,
  certifyKey,
  distinguishedName,
  issueCertificate,
} from "@moldau/tls";
import {
  isJoined,
  openAuthority,
  readAuthority,
  readCertificate,
  writeCertified,
  writeIssued,
} from "./certificate-folder";

/** Any node's certificate is also valid for this name, for tools that insist on one. */
const COMMON_NAME = "moldau";

/** Returns the certificate request for a process of the cluster. */
export function nodeRequest(identity: NodeIdentity, hosts: readonly string[], days?: number): CertificateRequest {
  const { roles, nodeId } = identity;
  const name = nodeId === undefined ? roles.join(" ") : `node ${nodeId}`;
  return {
    subject: `CN=${name}`,
    uris: [identityUri(identity)],
    ...namesOf([COMMON_NAME, ...hosts]),
    ...validityOf(days),
  };
}

/** Returns the request for a server certificate, which clients check against these host names and addresses. */
export function serverRequest(hosts: readonly string[], days?: number): CertificateRequest {
  return { subject: `CN=${hosts[0]}`, ...namesOf(hosts), ...validityOf(days) };
}

export function clientRequest(name: string, days?: number): CertificateRequest {
  return { subject: name.includes("=") ? name : `CN=${name}`, ...validityOf(days) };
}

function validityOf(days: number | undefined): { days?: number } {
  return days === undefined ? {} : { days };
}

function namesOf(hosts: readonly string[]): { dnsNames: string[]; addresses: string[] } {
  return {
    dnsNames: hosts.filter((host) => isIP(host) === 0),
    addresses: hosts.filter((host) => isIP(host) !== 0),
  };
}

/** Issues a certificate into a new subfolder of the CA's folder, and creates the CA if necessary. @throws UsageError */
export async function issueInto(authorityFolder: string, name: string, request: CertificateRequest): Promise<string> {
  // Windows rejects some characters of host names, as in *.example.com and ::1, and drops trailing dots.
  const folder = join(authorityFolder, process.platform === "win32" ? name.replace(/[*:]|\.$/g, "_") : name);
  if (existsSync(folder)) throw new UsageError(`${folder} already exists: renew it with moldau cert renew ${folder}`);
  const authority = await openAuthority(authorityFolder);
  const isForNode = request.uris !== undefined;
  const issued = await issueCertificate(authority, request);
  writeIssued(folder, issued, authority.certificate, { hasKeystore: !isForNode });
  return folder;
}

/** Issues a new key and certificate with the names of the certificate in `folder`. */
export function reissue(folder: string, authority: CertificateAndKey, days?: number): Promise<CertificateAndKey> {
  return issueCertificate(authority, requestOf(folder, days));
}

function requestOf(folder: string, days: number | undefined): CertificateRequest {
  const certificate = readCertificate(folder);
  const names = alternativeNames(certificate.subjectAltName);
  const of = (wanted: string): string[] => names.filter(({ type }) => type === wanted).map(({ value }) => value);
  return {
    subject: distinguishedName(certificate.raw),
    dnsNames: of("DNS"),
    addresses: of("IP Address"),
    uris: of("URI"),
    ...validityOf(days),
  };
}

export async function renew(authorityFolder: string, folders: readonly string[], days?: number): Promise<void> {
  const authority = readAuthority(authorityFolder);
  const trusted = authority.certificate;
  for (const folder of folders) {
    if (isJoined(folder)) {
      const certificate = certifyKey(authority, readCertificate(folder).publicKey, requestOf(folder, days));
      writeCertified(folder, { certificate, trusted });
    } else writeIssued(folder, await reissue(folder, authority, days), trusted);
  }
}
