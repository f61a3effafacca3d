// What a port with the security of one of Kafka's listeners requires of another node. It authenticates the peer as the listener
// authenticates a client, and then requires ClusterAction, as Kafka does for the requests between its nodes.
import { randomBytes } from "node:crypto";
import { type Config, listenerSecurity } from "@moldau/config";
import type { MetadataObserver } from "@moldau/metadata-observer";
import type { PeerGate, ProvenPeer } from "@moldau/rpc";
import {
  credentialOf,
  plainServer,
  type SaslServer,
  saltPasswordInBackground,
  SCRAM_ITERATIONS_MIN,
  type ScramAccount,
  type ScramMechanism,
  scramServer,
} from "@moldau/sasl";
import {
  type Access,
  AclOperation,
  AclResourceType,
  AclsUnknown,
  CLUSTER_NAME,
  hostOf,
  principalOf,
  type PrincipalRule,
  PrincipalRulesError,
} from "@moldau/security";
import type { AuditLog } from "@moldau/telemetry";
import { distinguishedName } from "@moldau/tls";
import { Accounts } from "../logins/accounts";
import { readLoginFile } from "../logins/java-options";
import { LoginSettings } from "../logins/login-settings";
import { PasswordHashing } from "../logins/password-hashing";
import { principalRulesOf } from "../logins/principal-rules";
import type { OwnAccount } from "./listener-credentials";
import { type StoresByListener } from "./listener-stores";

export interface GateParts {
  readonly nodeId: number;
  /** The current configuration, with its dynamic values. */
  readonly config: Config;
  readonly access: Access;
  readonly observer: Pick<MetadataObserver, "image" | "caughtUp" | "subscribe">;
  readonly audit: AuditLog | undefined;
  readonly stores: StoresByListener;
  readonly isSecuredAlone: boolean;
  /** The account of this node at the controller listener, if it is a controller among others. */
  quorumAccount(listener: string): OwnAccount | undefined;
}

const ANONYMOUS = "ANONYMOUS";
const ALONE =
  "this node is a whole cluster and is secured, so it admits only authenticated nodes; secure the inter-broker listener with SASL or " +
  "client certificates, set moldau.cluster.certificates, or set a default.replication.factor above 1";

/** `listeners`: the first has the port's security, and the others can only add the need for a client certificate. @throws ConfigError */
export function listenerGate(listeners: readonly string[], parts: GateParts): PeerGate {
  const listener = listeners[0]!;
  const { config } = parts;
  const security = listenerSecurity(config, listener);
  const stores = parts.stores.get(listener);
  const rules = stores ? principalRulesOf(security, listener) : [];
  const logins = security.hasLogins ? new NodeLogins(listener, parts) : undefined;
  const encrypted = listeners.filter((name) => listenerSecurity(config, name).isEncrypted);
  const clientAuth = () => {
    const values = encrypted.map((name) =>
      listenerSecurity(config, name).read("ssl.client.auth")?.trim().toLowerCase(),
    );
    return (["required", "requested"] as const).find((value) => values.includes(value)) ?? "none";
  };
  return {
    tls: stores && {
      stores,
      get clientAuth() {
        return clientAuth();
      },
    },
    logins,
    admission(peer) {
      // As in Kafka, a certificate names the principal only if the listener asks for it.
      const isNamed = peer.certificate !== undefined && clientAuth() !== "none";
      const user = peer.login?.account.user ?? (isNamed ? userOf(peer.certificate!.raw, rules) : ANONYMOUS);
      const isAuthenticated = peer.login !== undefined || peer.certificate !== undefined;
      return () => {
        if (user === undefined) return "no rule of ssl.principal.mapping.rules matches the peer's certificate";
        if (stores && !peer.certificate && clientAuth() === "required") return "the peer presented no certificate";
        if (!isAuthenticated && isAlone(parts)) return ALONE;
        if (peer.login && logins!.isRevoked(peer.login)) return `the user ${user} no longer exists`;
        return permissionProblem(parts.access, `User:${user}`, peer.address);
      };
    },
  };
}

function userOf(certificate: Buffer, rules: readonly PrincipalRule[]): string | undefined {
  try {
    return principalOf(distinguishedName(certificate), rules);
  } catch (error) {
    if (error instanceof PrincipalRulesError) return undefined;
    throw error;
  }
}

/** A node whose cluster has other nodes is not a whole cluster, whatever its configuration suggests. */
function isAlone({ isSecuredAlone, observer, nodeId }: GateParts): boolean {
  return isSecuredAlone && observer.image.brokers.keys().every((id) => id === nodeId);
}

function permissionProblem(access: Access, principal: string, address: string): string | undefined {
  try {
    const who = { principal, host: hostOf(address) };
    if (access.allows(who, AclOperation.CLUSTER_ACTION, AclResourceType.CLUSTER, CLUSTER_NAME, { quiet: true }))
      return undefined;
    return `${principal} lacks ClusterAction on the cluster, which a node needs`;
  } catch (error) {
    if (!(error instanceof AclsUnknown)) throw error;
    return `${principal} is not in super.users, and only those are admitted until this node has loaded the ACLs`;
  }
}

/** SASL for nodes. Unlike for clients, PLAIN has only the accounts of the configuration, and there are no tokens of any kind. */
class NodeLogins extends LoginSettings {
  private readonly accounts: Accounts;
  private own: { readonly key: string; readonly account: Promise<ScramAccount> } | undefined;

  constructor(
    private readonly listener: string,
    private readonly parts: GateParts,
  ) {
    super({ config: parts.config, listener, loginFile: () => readLoginFile(process.env) });
    const image = () => parts.observer.image;
    this.accounts = new Accounts({
      image,
      tokenSecret: () => undefined,
      nowMs: Date.now,
      hashing: new PasswordHashing(),
    });
  }

  get failureDelayMs(): number {
    return this.parts.config.number("connection.failed.authentication.delay.ms");
  }

  begin(name: string, address: string): SaslServer | string {
    const enabled = this.mechanisms.filter((each) => each !== "OAUTHBEARER");
    const mechanism = enabled.find((each) => each === name);
    if (mechanism === undefined)
      return `listener ${this.listener} does not enable the peer's SASL mechanism; nodes can use: ${enabled.join(", ") || "none"}`;
    const server =
      mechanism === "PLAIN"
        ? plainServer((user, password) => this.accounts.checkConfigured(user, password, this.plainAccounts()))
        : scramServer({
            mechanism,
            nonce: randomBytes(24).toString("base64url"),
            find: (user, isToken) =>
              this.ownScramAccount(mechanism, user) ?? this.accounts.forScram(mechanism, user, isToken, address),
          });
    return { mechanism, next: async (response) => this.audited(await server.next(response), mechanism, address) };
  }

  isRevoked({ mechanism, account }: NonNullable<ProvenPeer["login"]>): boolean {
    if (mechanism !== "PLAIN") return this.parts.observer.caughtUp && !this.accounts.exists(account);
    try {
      return !this.plainAccounts().has(account.user);
    } catch {
      // An unreadable list of accounts revokes nothing.
      return false;
    }
  }

  /** SCRAM credentials are in the metadata, which need a quorum. Until they are loaded, a controller therefore accepts its own account. */
  private ownScramAccount(mechanism: ScramMechanism, user: string): Promise<ScramAccount> | undefined {
    const own = this.parts.observer.caughtUp ? undefined : this.parts.quorumAccount(this.listener);
    if (own?.mechanism !== mechanism || own.username !== user) return undefined;
    const key = JSON.stringify(own);
    if (this.own?.key !== key) {
      const salt = randomBytes(16);
      const account = saltPasswordInBackground(mechanism, own.password, salt, SCRAM_ITERATIONS_MIN).then((salted) => ({
        credential: credentialOf(mechanism, salted, salt, SCRAM_ITERATIONS_MIN),
        account: { user },
      }));
      this.own = { key, account };
    }
    return this.own.account;
  }

  private audited(step: Awaited<ReturnType<SaslServer["next"]>>, mechanism: string, host: string): typeof step {
    if (step.state === "continues") return step;
    const { user, reason } = step.state === "accepted" ? { ...step.account, reason: undefined } : step;
    const principal = user && `User:${user}`;
    this.parts.audit?.write({
      event: "login",
      outcome: step.state,
      principal,
      host,
      listener: this.listener,
      mechanism,
      reason,
    });
    return step;
  }
}
