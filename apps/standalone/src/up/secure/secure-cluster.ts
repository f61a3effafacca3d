import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { hostname } from "node:os";
import { join } from "node:path";
import { makePrivateDirectory } from "@moldau/disk";
import {
  createServiceAccount,
  identityOf,
  type NodePlan,
  SERVICE_USER,
  type ServiceAccount,
  UsageError,
} from "@moldau/host";
import { type TlsSettings, tlsSettingsOf } from "@moldau/tls";
import { issuedFolders, openAuthority, readCertificate } from "../../cert/certificate-folder";
import { issueInto, nodeRequest, renew, serverRequest } from "../../cert/issue";
import { show } from "../../cert/show";
import { writeClientFiles } from "./client-files";
import { addFirstAccount, clusterIdOf } from "./first-account";
import { ADMINISTRATOR, newPassword, securedClusterSettings } from "./secured-settings";

const SERVER = "server";
/** Certificates are renewed at a start if they expire within this many days. */
const RENEW_DAYS = 60;

/** Keys with which users protect a cluster themselves. */
const securityKeys =
  /^(ssl\.|sasl\.|listener\.(name|security)\.|security\.|authorizer\.|super\.users|allow\.everyone|delegation\.token\.|principal\.|early\.start\.|moldau\.cluster\.(certificates|insecure))/;

/**
 * A local cluster whose clients authenticate, and whose processes identify each other by certificate. Everything is in
 * `DATA/security`.
 */
export interface SecureCluster {
  /** The settings of every node, over which the user's own take precedence. */
  readonly settings: ReadonlyMap<string, string>;
  /**
   * For the HTTP services: the certificate that Kafka's clients see, the file of its CA, and their own credentials, which exist
   * only in this process.
   */
  readonly forServices: { tls: TlsSettings; ca: string; sasl: ServiceAccount["sasl"] };
  /** Returns the settings of one node, which take precedence over the user's. */
  settingsOf(plan: NodePlan): [string, string][];
  /** Creates the missing certificates and the first account, and renews certificates. Resolves with the administrator's password. */
  create(plans: readonly NodePlan[]): Promise<string>;
  /** Writes the administrator's client files. Returns their folder at the first time, undefined later. */
  writeClientFiles(bootstrap: readonly string[], password: string, registryUrl?: string): string | undefined;
}

/**
 * Returns undefined for an unsecured cluster. Security is chosen when a cluster is created, so later starts need no option.
 * @throws UsageError if `isWanted` is set, but the user has set security keys or the directory already has a cluster
 */
export function findSecureCluster(
  dataDir: string,
  { isWanted, given }: { isWanted: boolean; given: ReadonlyMap<string, string> },
): SecureCluster | undefined {
  const folder = join(dataDir, "security");
  if (!existsSync(folder)) {
    if (!isWanted) return undefined;
    const own = [...given.keys()].filter((key) => securityKeys.test(key));
    if (own.length > 0)
      throw new UsageError(`--secure sets all security settings; omit either ${own.join(", ")} or --secure`);
    const data = existsSync(dataDir)
      ? readdirSync(dataDir).find((name) => /^(broker|controller)-\d+$/.test(name))
      : undefined;
    if (data !== undefined) {
      throw new UsageError(
        `--secure is for a new cluster, and ${join(dataDir, data)} already contains data: ` +
          "choose another directory with --data, or see docs/security/overview.md to secure an existing cluster",
      );
    }
  }
  const [keystore, ca] = [join(folder, SERVER, "keystore.pem"), join(folder, "ca.crt")];
  const stores: Record<string, string> = { "ssl.keystore.location": keystore, "ssl.truststore.location": ca };
  const account = createServiceAccount();
  return {
    forServices: { tls: tlsSettingsOf((key) => stores[key]), ca, sasl: account.sasl },
    settings: new Map([...securedClusterSettings, ["ssl.keystore.location", keystore]]),
    settingsOf: ({ nodeId, roles, config }) => [
      ["moldau.cluster.certificates", join(folder, `node-${nodeId}`)],
      ["super.users", `${config.get("super.users")};User:${SERVICE_USER}`],
      ...(roles.includes("gateway") ? [account.setting] : []),
    ],
    async create(plans) {
      const clusterId = clusterIdOf(plans);
      await createCertificates(folder, plans, clusterId);
      const password = administratorsPassword(folder);
      await addFirstAccount(folder, plans, { clusterId, name: ADMINISTRATOR, password });
      return password;
    },
    writeClientFiles(bootstrap, password, registryUrl) {
      const own = join(folder, ADMINISTRATOR);
      if (existsSync(join(own, "client.properties"))) return undefined;
      writeClientFiles(own, { bootstrap, username: ADMINISTRATOR, password, trusted: ca, registryUrl });
      return own;
    },
  };
}

function hasCertificateFor(folder: string, roles: NodePlan["roles"], clusterId: string): boolean {
  if (!existsSync(folder)) return false;
  const identity = identityOf(readCertificate(folder).subjectAltName);
  return identity?.clusterId === clusterId && roles.every((role) => identity.roles.includes(role));
}

/**
 * Returns the administrator's password, and generates it at the first start. It is saved beside the client files, which also
 * contain it, so that an interrupted first start can continue.
 */
function administratorsPassword(folder: string): string {
  const file = join(folder, ADMINISTRATOR, "password");
  if (existsSync(file)) return readFileSync(file, "utf8").trim();
  const password = newPassword();
  makePrivateDirectory(join(folder, ADMINISTRATOR));
  writeFileSync(file, `${password}\n`, { mode: 0o600 });
  return password;
}

async function createCertificates(folder: string, plans: readonly NodePlan[], clusterId: string): Promise<void> {
  makePrivateDirectory(folder);
  await openAuthority(folder);
  const expiring = show(issuedFolders(folder), Date.now()).filter(({ daysLeft }) => daysLeft < RENEW_DAYS);
  if (expiring.length > 0)
    await renew(
      folder,
      expiring.map(({ path }) => join(path, "..")),
    );
  const hosts = ["localhost", hostname(), "127.0.0.1", "::1"];
  if (!existsSync(join(folder, SERVER))) await issueInto(folder, SERVER, serverRequest(hosts));
  for (const { nodeId, roles } of plans) {
    const name = `node-${nodeId}`;
    // The certificate is reissued if another deployment mode has changed the node's roles, or new data has changed the cluster id.
    if (hasCertificateFor(join(folder, name), roles, clusterId)) continue;
    rmSync(join(folder, name), { recursive: true, force: true });
    await issueInto(folder, name, nodeRequest({ clusterId, roles, nodeId }, []));
  }
}
