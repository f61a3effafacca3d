import type { X509Certificate } from "node:crypto";
import type { Socket } from "node:net";
import type { SecureContext } from "node:tls";
import type { NodeIdentity } from "@moldau/node-access";

/** Certificates between the processes of a cluster. Each property is read for each connection, so they may change. */
export interface ClusterTls {
  /** Key and certificate of this process, and the authorities that it trusts. */
  readonly context: SecureContext;
  /** Gets each connection before its handshake, and closes it when a CA is no longer trusted. */
  readonly connections?: { add(socket: Socket): void };
  /** What the certificate says about this process. */
  readonly identity: NodeIdentity;
  /** What a trusted certificate stands for if it names no identity. Default: it is rejected. */
  readonly defaultIdentity?: NodeIdentity | undefined;
  /** While a cluster changes over: processes without certificates are served too, and called in plaintext. */
  readonly acceptsPlaintext: boolean;
}

/** A connection or call that was rejected, here or by the other end. */
export interface Refusal {
  /** Who refused: this process, or the peer. */
  readonly by: "us" | "peer";
  /** `host:port` of the other end. */
  readonly peer: string;
  readonly reason: string;
  /** The other end's certificate, if it has shown one. */
  readonly certificate?: CertificateFacts | undefined;
}

export interface CertificateFacts {
  readonly subject: string;
  readonly issuer: string;
  readonly expires: string;
}

export function factsOf(certificate: X509Certificate): CertificateFacts {
  const line = (name: string): string => name.split("\n").join(", ");
  return { subject: line(certificate.subject), issuer: line(certificate.issuer), expires: certificate.validTo };
}
