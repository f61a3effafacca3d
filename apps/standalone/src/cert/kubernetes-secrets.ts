import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { nodeCertificateFiles, roleNames, UsageError } from "@moldau/host";
import { type CertificateRequest, issueCertificate } from "@moldau/tls";
import { openAuthority, readCertificate, writeIssued } from "./certificate-folder";
import { nodeRequest, serverRequest } from "./issue";

export interface SecretsRequest {
  /** The folder of the CA. A CA is created if there is none. */
  readonly dir: string;
  /** Name of the Helm release. */
  readonly release: string;
  readonly namespace: string;
  readonly clusterDomain: string;
  /** Names and addresses under which clients outside of Kubernetes know the cluster. */
  readonly hosts: readonly string[];
  /** The names in the chart's `gatewayPools`. */
  readonly pools?: readonly string[] | undefined;
  /** The chart's `gateway.servicePerPod`. */
  readonly servicePerPod?: boolean | undefined;
  readonly days: number;
}

/**
 * The Secrets that the chart in deploy/helm mounts, as a manifest for kubectl. Certificates that are in the folder already are used as
 * they are, so that the same call hands out what `renew` and `rotate` have made. The CA's key is in none of the Secrets.
 * @throws UsageError
 */
export async function kubernetesSecrets(request: SecretsRequest): Promise<string> {
  const { dir, release, namespace, clusterDomain, hosts, pools = [], days } = request;
  for (const name of [release, namespace, ...pools]) {
    if (!/^[a-z0-9]([a-z0-9-]*[a-z0-9])?$/.test(name)) {
      throw new UsageError(`${name} is not a valid Kubernetes name: use lower-case letters, digits and hyphens`);
    }
  }
  const zone = `${namespace}.svc.${clusterDomain}`;
  const ofService = (name: string) => [name, `${name}.${namespace}`, `${name}.${namespace}.svc`, `${name}.${zone}`];
  const internal = [release, ...pools.map((pool) => `${release}-pool-${pool}`)].flatMap(ofService);
  const folderOf = (part: string) => join(dir, `${release}-${part}`);
  const wanted = new Map<string, CertificateRequest>([
    ...roleNames.map(
      (role) => [role, nodeRequest({ clusterId: undefined, roles: [role], nodeId: undefined }, [], days)] as const,
    ),
    ["internal", serverRequest(internal, days)],
    ...["registry", "rest", "sql", "connect"].map((part) => {
      const name = `${release}-${part}`;
      return [part, serverRequest([...ofService(name), `*.${name}-pods.${zone}`], days)] as const;
    }),
  ]);
  if (request.servicePerPod || existsSync(folderOf("wildcard")))
    wanted.set("wildcard", serverRequest([...internal, `*.${zone}`], days));
  if (hosts.length > 0) wanted.set("external", { ...serverRequest(hosts, days), subject: `CN=${release}` });

  const authority = await openAuthority(dir);
  for (const [part, each] of wanted) {
    if (hasNames(folderOf(part), each)) continue;
    writeIssued(folderOf(part), await issueCertificate(authority, each), authority.certificate);
  }
  // The external certificate of an earlier call is renewed with the others, so it is handed out with them.
  const parts = [...new Set([...wanted.keys(), "external"])].filter((part) => existsSync(folderOf(part)));
  const items = parts.map((part) => ({
    apiVersion: "v1",
    kind: "Secret",
    metadata: { name: `${release}-${part}-tls`, namespace, labels: { "app.kubernetes.io/instance": release } },
    type: "kubernetes.io/tls",
    data: Object.fromEntries(
      Object.values(nodeCertificateFiles).map((file) => [file, readFileSync(join(folderOf(part), file), "base64")]),
    ),
  }));
  return JSON.stringify({ apiVersion: "v1", kind: "List", items }, null, 2);
}

function hasNames(folder: string, { dnsNames = [], addresses = [] }: CertificateRequest): boolean {
  if (!existsSync(join(folder, nodeCertificateFiles.certificate))) return false;
  const certificate = readCertificate(folder);
  return dnsNames.every((name) => certificate.checkHost(name)) && addresses.every((ip) => certificate.checkIP(ip));
}
