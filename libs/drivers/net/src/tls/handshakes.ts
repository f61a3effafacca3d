import type { X509Certificate } from "node:crypto";
import type { Socket } from "node:net";
import type { SecureContext } from "node:tls";
import type { Limits } from "../limits";
import { TLS_ERROR_EVENT, tlsParts, verificationError } from "../node-internals";
import { clientOf } from "../remote-address";
import { isNode } from "../runtime";
import type { Unauthenticated } from "../unauthenticated";
import { onFirstBytes } from "./first-bytes";
import { certificateProblem, handshakeProblem, NO_CERTIFICATE, notTls } from "./handshake-problem";
import { SecureSocket } from "./secure-socket";

/** The reason for a connection that only tests whether the port is open, as load balancers and the `moldau` command do. */
export const CLOSED_WITHOUT_BYTES = "the client disconnected before the TLS handshake";

/** A port's keys. They are read for each connection, so that they can change while the port is open. */
export interface TlsPort {
  readonly context: SecureContext;
  /** Whether clients show a certificate. One that is not trusted is rejected in either case. */
  readonly clientAuth: "none" | "requested" | "required";
  /** Gets each connection that is asked for a certificate, and closes it when trust in that ends. */
  readonly connections?: { add(socket: Socket): void };
  /** Whether a certificate that OpenSSL took for self-signed was issued by a trusted CA with the same subject. */
  trustsNamesake?(certificate: X509Certificate): boolean;
}

/** What becomes of a handshake: exactly one of these is called. */
export interface HandshakeOutcome {
  done(socket: SecureSocket): void;
  failed(reason: string): void;
}

/** With more handshakes in progress, the oldest one ends: each takes some 100 KB, and anyone can begin them. */
const UNDER_WAY_MAX = 1000;

interface Handshake extends Unauthenticated {
  readonly localPort: number;
  fail(reason: string): void;
}

/** The connections whose clients have not finished their TLS handshake. Until the first byte comes, one costs no more than its socket. */
export class Handshakes {
  /** The handshakes in progress, oldest first. */
  private readonly underWay = new Set<Handshake>();

  constructor(private readonly nowMs: () => number) {}

  get size(): number {
    return this.underWay.size;
  }

  get all(): Iterable<Unauthenticated> {
    return this.underWay;
  }

  /** Waits for the client's first bytes, rejects what is not TLS, runs the handshake, and checks the client's certificate. */
  begin(accepted: Socket, localPort: number, port: TlsPort, { done, failed }: HandshakeOutcome): void {
    let socket: Socket = accepted;
    const settle = (): boolean => this.underWay.delete(handshake);
    const handshake: Handshake = {
      localPort,
      remoteAddress: clientOf(accepted).address,
      openedAtMs: this.nowMs(),
      heldBytes: 0,
      evict: (reason) => handshake.fail(reason),
      fail(reason) {
        if (!settle()) return;
        socket.destroy();
        failed(reason);
      },
    };
    const [oldest] = this.underWay;
    if (this.underWay.size >= UNDER_WAY_MAX)
      oldest!.fail(`${UNDER_WAY_MAX} TLS handshakes are in progress, and this one is the oldest`);
    this.underWay.add(handshake);

    const lost = () => handshake.fail(CLOSED_WITHOUT_BYTES);
    const failedBy = (error: Error) => handshake.fail(handshakeProblem(error));
    accepted.on("error", failedBy).on("close", lost).on("end", lost);
    onFirstBytes(accepted, ({ bytes, areRead }) => {
      if (!this.underWay.has(handshake)) return;
      const problem = notTls(bytes);
      if (problem !== undefined) return handshake.fail(problem);
      accepted.off("close", lost).off("end", lost);
      const requireCert = port.clientAuth === "required";
      const secure = new SecureSocket(accepted, areRead ? bytes : new Uint8Array(0), {
        context: port.context,
        requestCert: port.clientAuth !== "none",
        requireCert,
      });
      socket = secure;
      if (port.clientAuth !== "none") port.connections?.add(secure);
      const closed = () => handshake.fail("the client disconnected during the TLS handshake");
      secure.on("error", failedBy).on(TLS_ERROR_EVENT, failedBy).on("close", closed);
      secure.once("secure", () => {
        const refusal = port.clientAuth === "none" ? undefined : certificateRefusal(secure, port);
        if (refusal !== undefined) return handshake.fail(refusal);
        if (!settle()) return;
        secure.off("error", failedBy).off(TLS_ERROR_EVENT, failedBy).off("close", closed);
        done(secure);
      });
    });
  }

  /** Ends the handshakes that have taken too long. Without a deadline, a handshake counts as idle time. */
  sweep(nowMs: number, { loginTimeoutMs, maxIdleMs }: Pick<Limits, "loginTimeoutMs" | "maxIdleMs">): void {
    const [timeoutMs, key] =
      loginTimeoutMs < Infinity ? [loginTimeoutMs, "moldau.login.timeout.ms"] : [maxIdleMs, "connections.max.idle.ms"];
    for (const handshake of this.underWay) {
      if (nowMs - handshake.openedAtMs < timeoutMs) return;
      handshake.fail(`no TLS handshake within ${timeoutMs} ms (${key})`);
    }
  }

  /** Ends the handshakes of one port, or of all ports. */
  close(localPort?: number): void {
    for (const handshake of this.underWay) {
      if (localPort === undefined || handshake.localPort === localPort) handshake.fail("the port was closed");
    }
  }
}

/** Node lets clients with a bad certificate in unless a server of its own rejects them. */
function certificateRefusal(socket: SecureSocket, port: TlsPort): string | undefined {
  const certificate = socket.getPeerX509Certificate();
  // OpenSSL does not ask for a certificate when it resumes a session, which may have begun without one.
  if (certificate === undefined) return port.clientAuth === "required" ? NO_CERTIFICATE : undefined;
  const code = verificationError(socket);
  if (code === "DEPTH_ZERO_SELF_SIGNED_CERT" && port.trustsNamesake?.(certificate)) return undefined;
  return code === undefined ? undefined : certificateProblem(code);
}

/** Why this runtime cannot serve a port. Deno requests a client's certificate on such sockets, but does not verify it. */
export function runtimeProblemOf({ clientAuth }: TlsPort): string | undefined {
  const { hasVerifyError } = tlsParts();
  if (clientAuth === "none") return undefined;
  if (process.versions["deno"] !== undefined)
    return "Deno does not verify the certificates of clients; set ssl.client.auth=none, or use Node";
  if (hasVerifyError || !isNode) return undefined;
  return `the certificates of clients cannot be verified with Node ${process.versions.node}; use a version that Moldau supports`;
}
