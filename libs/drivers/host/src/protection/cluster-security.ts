import type { Config } from "@moldau/config";
import type { ClusterTls, Refusal, RoleName } from "@moldau/rpc";
import type { Logger, Metrics } from "@moldau/telemetry";
import { repeatAligned } from "@moldau/timers";
import { TrustedConnections } from "@moldau/tls";
import { decideProtection, type Protection } from "./decide";
import { hasEarlierData, markIfNew, markProtected } from "./earlier-data";
import { openListenerStores } from "./listener-stores";
import { type NodeCertificate, readNodeCertificate, stampOf } from "./node-certificate";
import { storedClusterId } from "./own-cluster";
import { refusalLog } from "./refusal-log";

/** The protection of a node's connections to other processes, while it runs. */
export interface ClusterSecurity {
  readonly protection: Protection;
  /** Undefined without certificates. */
  readonly tls: ClusterTls | undefined;
  /** Call it before the node's roles write anything, so that a new node's data never counts as that of an earlier release. */
  starting(): Promise<void>;
  /** Call it when the roles have started. A node from an earlier release that has started with certificates then needs them. */
  started(): void;
  /** Call it when the metadata name the cluster. From then on certificates for other clusters are rejected, whatever this node's own says. */
  joined(clusterId: string): void;
  /** Logs a rejected connection or call, at most once a minute for each reason and address. */
  onRefused(refusal: Refusal): void;
  close(): void;
}

export interface ClusterSecurityOptions {
  readonly nodeId: number;
  readonly roles: readonly RoleName[];
  readonly config: Config;
  readonly log: Pick<Logger, "warn" | "info">;
  readonly metrics: Pick<Metrics, "gauge">;
  /** How often the files are checked for changes. */
  readonly checkMs?: number;
}

const CHECK_MS = 2_000;

/**
 * Decides how a node is protected, and reads its certificate. An open node is logged as a warning at each start. Rejects with a
 * ConfigError if the node must not start with this configuration.
 */
export async function openClusterSecurity(options: ClusterSecurityOptions): Promise<ClusterSecurity> {
  const { config, log } = options;
  // A node whose data predates node certificates may run without them, until it has once started with them (`earlier-data.ts`).
  const predatesCertificates = hasEarlierData(config);
  const protection = decideProtection(config, { hasEarlierData: () => predatesCertificates });
  const starting = () => markIfNew(config);
  const started = (): void => {
    if (!predatesCertificates || protection.kind === "certificates") markProtected(config);
  };
  const onRefused = refusalLog(log, () => performance.now());
  if (protection.kind === "open") {
    log[config.boolean("moldau.cluster.insecure.warning") ? "warn" : "info"](
      `INSECURE: ${protection.where} without certificates, since ${protection.because}. ` +
        "Anyone who can reach the RPC ports can read and change all data. Create certificates with moldau cert node",
    );
  }
  let clusterId: string | undefined;
  const joined = (id: string): void => void (clusterId = id);
  if (protection.kind === "single-node") {
    log.info(
      `this node accepts no other nodes at listener ${protection.listener}; they need moldau.cluster.certificates`,
    );
  }
  if (protection.kind === "stores") {
    return { protection, ...(await openListenerStores(config, protection, log)), starting, started, joined, onRefused };
  }
  if (protection.kind !== "certificates")
    return { protection, tls: undefined, starting, started, joined, onRefused, close: () => undefined };
  const certificate = await followedCertificate(protection.folder, options);
  const { acceptsPlaintext } = protection;
  if (acceptsPlaintext) {
    log.warn(
      "INSECURE: moldau.cluster.insecure=true still accepts processes without certificates; " +
        "remove it once every node has a certificate",
    );
  }
  const tls: ClusterTls = {
    acceptsPlaintext,
    connections: certificate.connections,
    get context() {
      return certificate.now.credentials.context;
    },
    get identity() {
      const { identity } = certificate.now;
      // A certificate for any cluster does not open this one to the nodes of another that has the same authority.
      return { ...identity, clusterId: identity.clusterId ?? (clusterId ??= storedClusterId(config)) };
    },
  };
  return { protection, tls, starting, started, joined, onRefused, close: certificate.close };
}

/** Loads the certificate in a folder, and reloads it when its files change. If the new files are unusable, the previous one stays. */
async function followedCertificate(
  folder: string,
  { nodeId, roles, config, log, metrics, checkMs = CHECK_MS }: ClusterSecurityOptions,
): Promise<{ readonly now: NodeCertificate; readonly connections: TrustedConnections; close(): void }> {
  const read = () =>
    readNodeCertificate(folder, { nodeId, roles, isEphemeral: config.boolean("moldau.node.ephemeral") });
  let stamp = await stampOf(folder).catch(() => "");
  let now = await read();
  const connections = new TrustedConnections();
  connections.trust(now.credentials.trusted);
  const expiresAtMs = (): number => now.credentials.certificate!.expiresAtMs;
  const logCertificate = (what: string): void => {
    const { subject, issuer } = now.credentials.certificate!;
    log.info({ subject, issuer, expires: new Date(expiresAtMs()).toISOString() }, what);
  };
  logCertificate("the connections to other roles use certificates");
  metrics.gauge(
    "moldau_cluster_certificate_expires_seconds",
    "Expiry time of the node certificate, in seconds since 1970",
    [],
    () => [[[], expiresAtMs() / 1000]],
    Math.min,
  );
  let complaint = "";
  const check = async (): Promise<void> => {
    try {
      const latest = await stampOf(folder);
      if (latest === stamp) return;
      const changed = await read();
      now.credentials.close();
      now = changed;
      stamp = latest;
      complaint = "";
      logCertificate("new connections to other roles use the new certificate");
      const closed = connections.trust(now.credentials.trusted);
      if (closed > 0) log.info({ closed }, "a CA is no longer trusted, so the other nodes must authenticate again");
    } catch (error) {
      // Files that are replaced one after the other mismatch for a moment. So an error is logged only if it recurs at the next
      // check. `complaint` remembers the last error, and gets the suffix "(logged)" so that it is logged only once.
      const { message } = error as Error;
      if (complaint === message) log.warn(`the previous certificate stays in use: ${message}`);
      complaint = complaint === message || complaint === `${message} (logged)` ? `${message} (logged)` : message;
    }
  };
  const timer = repeatAligned(checkMs, () => void check());
  return {
    connections,
    get now() {
      return now;
    },
    close() {
      timer.stop();
      now.credentials.close();
    },
  };
}
