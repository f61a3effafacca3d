import { X509Certificate } from "node:crypto";
import { existsSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { alternativeNames, identityOf, nodeCertificateFiles, UsageError } from "@moldau/host";
import { distinguishedName } from "@moldau/tls";
import { authorityFiles, issuedFolders } from "./certificate-folder";

const DAY_MS = 86_400_000;

/** A certificate as `moldau cert show` describes it. */
export interface Shown {
  path: string;
  subject: string;
  purpose: string;
  issuer: string;
  expires: string;
  /** Negative once it has expired. */
  daysLeft: number;
}

/** Describes the certificates at these paths. A CA's folder includes all certificates that the CA has issued. @throws UsageError */
export function show(paths: readonly string[], nowMs: number): Shown[] {
  return paths.flatMap(filesAt).map((path) => {
    const certificate = new X509Certificate(readFileSync(path));
    const untilMs = Date.parse(certificate.validTo);
    return {
      path,
      subject: distinguishedName(certificate.raw),
      purpose: purposeOf(certificate),
      issuer: certificate.issuer.split("\n").reverse().join(","),
      expires: new Date(untilMs).toISOString().slice(0, 10),
      daysLeft: Math.floor((untilMs - nowMs) / DAY_MS),
    };
  });
}

function filesAt(path: string): string[] {
  const entry = statSync(path, { throwIfNoEntry: false });
  if (entry === undefined)
    throw new UsageError(`${path} does not exist: specify a certificate, its directory, or the directory of a CA`);
  if (entry.isFile()) return [path];
  const own = [nodeCertificateFiles.certificate, authorityFiles.certificate].map((name) => join(path, name));
  const found = own.find((file) => existsSync(file));
  if (found === undefined)
    throw new UsageError(`${path} has no ${nodeCertificateFiles.certificate} and no ${authorityFiles.certificate}`);
  const below = issuedFolders(path).map((folder) => join(folder, nodeCertificateFiles.certificate));
  return [found, ...below];
}

function purposeOf(certificate: X509Certificate): string {
  if (certificate.ca) return "authority";
  const identity = identityOf(certificate.subjectAltName);
  if (identity !== undefined) {
    const { nodeId, roles, clusterId } = identity;
    const node = nodeId === undefined ? "any node" : `node ${nodeId}`;
    return `${node}: ${roles.join(", ")}${clusterId === undefined ? "" : ` of cluster ${clusterId}`}`;
  }
  const names = alternativeNames(certificate.subjectAltName).map(({ value }) => value);
  return names.length === 0 ? "client" : `server ${names.join(", ")}`;
}

/** A line for each certificate. */
export function table(rows: readonly Shown[]): string {
  const cells = rows.map(({ path, purpose, expires, daysLeft }) => [
    path,
    purpose,
    daysLeft < 0 ? `EXPIRED ${expires}` : `${expires} (${daysLeft} days)`,
  ]);
  const all = [["CERTIFICATE", "FOR", "EXPIRES"], ...cells];
  const widths = [0, 1].map((column) => Math.max(...all.map((row) => row[column]!.length)));
  return all.map((row) => row.map((cell, i) => (i < 2 ? cell.padEnd(widths[i]!) : cell)).join("  ")).join("\n") + "\n";
}
