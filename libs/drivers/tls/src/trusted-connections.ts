import type { X509Certificate } from "node:crypto";
import type { Socket } from "node:net";
import { TLSSocket } from "node:tls";
import { isIssuedBy } from "./issuers";

/**
 * Connections whose peers authenticate with certificates. TLS checks a certificate only in the handshake, so these connections are
 * closed when a certificate leaves the trust store. A peer that is still trusted connects again.
 */
export class TrustedConnections {
  readonly #sockets = new Set<Socket>();
  #trusted: readonly X509Certificate[] = [];

  /** Call it when the handshake begins, because the handshake uses the trust store of that moment. */
  add(socket: Socket): void {
    if (!socket.destroyed) this.#sockets.add(socket.once("close", () => this.#sockets.delete(socket)));
  }

  /** Returns how many connections were closed. A TLS socket stays open if a remaining CA has issued its peer's certificate directly. */
  trust(trusted: readonly X509Certificate[]): number {
    const isListed = ({ raw }: X509Certificate) => trusted.some((each) => each.raw.equals(raw));
    const isNarrower = !this.#trusted.every(isListed);
    this.#trusted = trusted;
    if (!isNarrower) return 0;
    // Many connections have the same certificate, and checking a signature takes 0.1 ms.
    const verdicts = new Map<string, boolean>();
    const stays = (socket: Socket): boolean => {
      const peer = socket instanceof TLSSocket ? socket.getPeerX509Certificate() : undefined;
      if (peer === undefined) return false;
      const id = peer.fingerprint256;
      if (!verdicts.has(id)) verdicts.set(id, isListed(peer) || trusted.some((ca) => ca.ca && isIssuedBy(peer, ca)));
      return verdicts.get(id)!;
    };
    const closing = [...this.#sockets].filter((socket) => !stays(socket));
    for (const socket of closing) socket.destroy();
    return closing.length;
  }
}
