import type { TLSSocket } from "node:tls";

export interface NodeCertificate {
  /** The negotiated TLS version, such as `TLSv1.3`. */
  protocol: string;
  subject: string;
  issuer: string;
  expiresAtMs: number;
}

export function certificateOf(socket: TLSSocket): NodeCertificate {
  const { subject, issuer, valid_to: end } = socket.getPeerCertificate();
  const name = (names: typeof subject | undefined): string => String(names?.CN ?? names?.O ?? "nobody");
  return {
    protocol: socket.getProtocol() ?? "TLS",
    subject: name(subject),
    issuer: name(issuer),
    expiresAtMs: Date.parse(end),
  };
}
