import { hostname } from "node:os";
import { type Config, type DynamicConfig, listenerSecurity } from "@moldau/config";
import {
  closedGate,
  type ClusterTls,
  type NodeIdentity,
  type PeerGate,
  type PeerListeners,
  type Refusal,
  type RoleName,
} from "@moldau/rpc";
import type { Logger, Metrics } from "@moldau/telemetry";
import { repeatAligned } from "@moldau/timers";
import { type Credentials, TrustedConnections } from "@moldau/tls";
import { decideProtection, type ListenerCalls, type NodePort, type Protection } from "./decide";
import { credentialsFor, ownAccount } from "./listener-credentials";
import { type GateParts, listenerGate } from "./listener-gate";
import { followListenerStores, openListenerStores, type StoresByListener } from "./listener-stores";
import { type NodeCertificate, readNodeCertificate, stampOf } from "./node-certificate";
import { storedClusterId } from "./own-cluster";
import { refusalLog } from "./refusal-log";

/** The protection of a node's connections to other processes, while it runs. */
export interface ClusterSecurity {
  readonly protection: Protection;
  /** Undefined without node certificates. */
  readonly tls: ClusterTls | undefined;
  /** The TLS of the admin port. */
  readonly adminTls: ClusterTls | undefined;
  /** How the node authenticates at Kafka's listeners; undefined if it does not use them. */
  readonly credentials: Pick<PeerListeners, "toControllers" | "toBrokers"> | undefined;
  /** Returns what a port requires of peers without a node certificate; undefined if nothing. @throws ConfigError */
  gateOf(port: NodePort, node: Pick<GateParts, "config" | "access" | "observer" | "audit">): PeerGate | undefined;
  /** Applies the stores and accounts that are set at run time. */
  follow(config: DynamicConfig): void;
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

/** A listener's certificate names neither a node nor a role. */
const anyNode: NodeIdentity = { clusterId: undefined, nodeId: undefined, roles: ["monitor"] };

/** Decides how a node is protected, and reads its credentials. Rejects with a ConfigError if the node must not start. */
export async function openClusterSecurity(options: ClusterSecurityOptions): Promise<ClusterSecurity> {
  const { nodeId, config, log } = options;
  const protection = decideProtection(config, hostname());
  const { certificates, ports, calls, isSecuredAlone, admin } = protection;
  const accounts = (calls?.needed ?? []).filter(({ name }) => listenerSecurity(config, name).hasLogins);
  for (const listener of accounts) ownAccount(config, listener);
  for (const { level, text } of protection.notes) log[level](text);
  const stores = await openListenerStores(config, [
    ...ports.flatMap(({ admits }) => (typeof admits === "string" ? [] : admits.listeners.slice(0, 1))),
    ...(calls ? [calls.toControllers.name, calls.toBrokers.name] : []),
  ]);
  const certificate = certificates === undefined ? undefined : await followedCertificate(certificates, options);
  let clusterId: string | undefined;
  let current = config;
  const tls: ClusterTls | undefined = certificate && {
    acceptsPlaintext: admin === "anyone",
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
  const quorumAccount = (name: string) => {
    const listener = accounts.find((each) => each === calls?.toControllers && each.name === name);
    return listener && ownAccount(config, listener);
  };
  return {
    protection,
    tls,
    adminTls: typeof admin === "string" ? tls : adminTlsOf(stores.get(admin.stores)!),
    credentials: calls && credentialsOf(() => current, calls, stores),
    gateOf({ admits }, node) {
      if (admits === "anyone") return undefined;
      if (admits === "nobody")
        return closedGate("this node accepts no other nodes until it has moldau.cluster.certificates");
      return listenerGate(admits.listeners, { ...node, nodeId, stores, isSecuredAlone, quorumAccount });
    },
    follow(dynamic) {
      current = dynamic;
      followListenerStores(stores, dynamic);
    },
    joined: (id) => void (clusterId = id),
    onRefused: refusalLog(log, () => performance.now()),
    close() {
      certificate?.close();
      for (const each of stores.values()) each.close();
    },
  };
}

function credentialsOf(
  config: () => Config,
  calls: ListenerCalls,
  stores: StoresByListener,
): ClusterSecurity["credentials"] {
  const toControllers = credentialsFor(config, calls.toControllers, stores);
  const toBrokers =
    calls.toBrokers === calls.toControllers ? toControllers : credentialsFor(config, calls.toBrokers, stores);
  return {
    toControllers: calls.mayNeedBrokerCredentials ? { ...toBrokers, triesPlaintext: true } : toControllers,
    toBrokers,
  };
}

function adminTlsOf(credentials: Credentials): ClusterTls {
  return {
    get context() {
      return credentials.context;
    },
    connections: credentials.connections,
    identity: anyNode,
    defaultIdentity: anyNode,
    acceptsPlaintext: false,
  };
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
