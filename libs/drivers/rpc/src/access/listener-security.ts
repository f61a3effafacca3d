// The security of one of Kafka's listeners, applied to the connections between nodes. It is the alternative to node certificates.
import type { X509Certificate } from "node:crypto";
import type { TLSSocket } from "node:tls";
import type { Account, SaslClient, SaslServer } from "@moldau/sasl";
import type { ClusterTls } from "./cluster-tls";

/** A listener's keystore and truststore. Each property is read for each connection, so they may change. */
export interface ListenerStores extends Pick<ClusterTls, "context" | "connections"> {
  /** Whether a certificate that OpenSSL took for self-signed was issued by a trusted CA with the same subject. */
  trustsNamesake(certificate: X509Certificate, peer: "server" | "client"): boolean;
}

/** What a peer has proven about itself. */
export interface ProvenPeer {
  readonly address: string;
  /** Set only if the truststore accepts it. */
  readonly certificate?: X509Certificate | undefined;
  readonly login?: { readonly mechanism: string; readonly account: Account } | undefined;
}

/** Returns why a peer may not act as a node at present; undefined if it may. It is called again while the connection lasts. */
export type Admission = () => string | undefined;

/** What a port requires of other nodes. */
export interface PeerGate {
  readonly tls?: { readonly stores: ListenerStores; readonly clientAuth: "none" | "requested" | "required" };
  readonly logins?: PeerLogins;
  admission(peer: ProvenPeer): Admission;
}

export interface PeerLogins {
  /** Begins a SASL exchange, or returns why the mechanism cannot be used. */
  begin(mechanism: string, address: string): SaslServer | string;
  /** The delay of the response to a failed authentication, which slows down password guessing. */
  readonly failureDelayMs: number;
}

/** How this node authenticates to a listener of another node. */
export interface ListenerCredentials {
  readonly tls?: { readonly stores: ListenerStores; readonly checksHostName: boolean } | undefined;
  /** Begins a SASL exchange. Throws if the configuration has no usable account. */
  readonly login?: (() => SaslClient) | undefined;
  /** Whether connections are in plaintext until the peer rejects that. */
  readonly triesPlaintext?: boolean;
}

/** Why the truststore does not accept the certificate that the other end has presented; undefined if it does. */
export function trustProblem(socket: TLSSocket, stores: ListenerStores, peer: "server" | "client"): string | undefined {
  const certificate = socket.getPeerX509Certificate();
  if (certificate === undefined) return "the peer presented no certificate";
  const code = String(socket.authorizationError);
  if (socket.authorized || (code === "DEPTH_ZERO_SELF_SIGNED_CERT" && stores.trustsNamesake(certificate, peer)))
    return undefined;
  return `the listener's truststore does not accept the peer's certificate (${code})`;
}
