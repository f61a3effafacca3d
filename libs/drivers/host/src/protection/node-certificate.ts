import { X509Certificate } from "node:crypto";
import { readFile, stat } from "node:fs/promises";
import { join } from "node:path";
import { ConfigError } from "@moldau/config";
import { identityOf, type NodeIdentity, type RoleName } from "@moldau/rpc";
import { Credentials, TlsError } from "@moldau/tls";

/** The files of a node's certificate folder. Kubernetes' TLS secrets have the same names. */
export const nodeCertificateFiles = { certificate: "tls.crt", key: "tls.key", authorities: "ca.crt" } as const;

/** Who the certificate must be for. */
export interface Owner {
  readonly nodeId: number;
  readonly roles: readonly RoleName[];
  /** Whether the node's id may differ at each start. */
  readonly isEphemeral?: boolean;
}

export interface NodeCertificate {
  readonly credentials: Credentials;
  readonly identity: NodeIdentity;
}

/** Reads a node's certificate folder. Rejects with a ConfigError that says what is wrong with it. */
export async function readNodeCertificate(folder: string, owner: Owner): Promise<NodeCertificate> {
  const key = "moldau.cluster.certificates";
  const read = async (name: string): Promise<string> => {
    try {
      return await readFile(join(folder, name), "utf8");
    } catch (error) {
      throw new ConfigError(
        `${key}: cannot read ${join(folder, name)} (${(error as NodeJS.ErrnoException).code}); ` +
          "moldau cert node creates this directory",
      );
    }
  };
  const { certificate, key: keyFile, authorities } = nodeCertificateFiles;
  const [chain, privateKey, trusted] = await Promise.all([read(certificate), read(keyFile), read(authorities)]);
  if (!trusted.includes("BEGIN CERTIFICATE"))
    throw new ConfigError(`${key}: ${join(folder, authorities)} has no certificate`);
  try {
    const credentials = await Credentials.load({
      keystore: { key: privateKey, certificateChain: chain },
      truststore: { certificates: trusted },
      protocols: ["TLSv1.3"],
      cipherSuites: [],
      clientAuth: "required",
      endpointIdentification: "",
    });
    const identity = identityOf(new X509Certificate(credentials.pem.certificateChain!).subjectAltName);
    const wrong = identityProblem(identity, owner);
    if (wrong !== undefined) throw new ConfigError(`${key}: ${join(folder, certificate)} ${wrong}`);
    return { credentials, identity: identity! };
  } catch (error) {
    if (!(error instanceof TlsError)) throw error;
    throw new ConfigError(`${key}: ${folder}: ${error.message}`);
  }
}

function identityProblem(
  identity: NodeIdentity | undefined,
  { nodeId, roles, isEphemeral }: Owner,
): string | undefined {
  const remedy = `create one with moldau cert node ${isEphemeral ? "any" : nodeId} --roles ${roles.join(",")}`;
  if (identity === undefined) return `names no cluster role; ${remedy}`;
  if (identity.nodeId !== undefined && identity.nodeId !== nodeId) {
    return `is for node ${identity.nodeId}, but this is node ${nodeId}; ${remedy}`;
  }
  const missing = roles.filter((role) => !identity.roles.includes(role));
  if (missing.length === 0) return undefined;
  return `is for the roles ${identity.roles.join(", ")}, but this process also has ${missing.join(", ")}; ${remedy}`;
}

/** Changes whenever one of the files does. Kubernetes replaces a link to their folder. */
export async function stampOf(folder: string): Promise<string> {
  const stamps = Object.values(nodeCertificateFiles).map(async (name) => {
    const { ino, size, mtimeMs } = await stat(join(folder, name));
    return `${ino} ${size} ${mtimeMs}`;
  });
  return (await Promise.all(stamps)).join();
}
