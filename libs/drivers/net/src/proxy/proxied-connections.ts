import { readSync } from "node:fs";
import type { Socket } from "node:net";
import { remoteAddressOf, setProxiedClient } from "../remote-address";
import { descriptorOf } from "../socket-handle";
import { type FirstBytes, onFirstBytes } from "../tls/first-bytes";
import { parseProxyHeader } from "./proxy-header";

/** The load balancers that may name their clients at a port. */
export interface TrustedProxies {
  includes(address: string): boolean;
  /** Whether their connections are rejected without a header. */
  readonly requiresHeader: boolean;
}

interface ProxiedConnectionsOptions {
  nowMs(): number;
  /** The header is consumed, and `clientOf` returns the client that it named. */
  accept(socket: Socket): void;
  refused(address: string, reason: string): void;
}

/** With more connections waiting, the oldest one is closed. */
const WAITING_MAX = 1024;
/** A load balancer sends its header at once, however slow its client is. */
const TIMEOUT_MS = 10_000;
const NO_HEADER =
  "no PROXY protocol header from an address in moldau.proxy.protocol.addresses: " +
  "enable the protocol on the load balancer, or set moldau.proxy.protocol.required=false";

/** The connections of load balancers to one port, until their PROXY protocol header has arrived. */
export class ProxiedConnections {
  /** The waiting connections, in the order of their arrival. */
  private readonly waiting = new Map<Socket, { readonly address: string; readonly sinceMs: number }>();

  constructor(
    private readonly proxies: TrustedProxies,
    private readonly options: ProxiedConnectionsOptions,
  ) {}

  add(socket: Socket): void {
    const address = remoteAddressOf(socket);
    // A connection that was reset has no address. It may be a balancer's.
    if (address === "") return void socket.destroy();
    if (!this.proxies.includes(address)) return this.options.accept(socket);
    if (this.waiting.size >= WAITING_MAX) {
      const [oldest] = this.waiting.keys();
      this.refuse(oldest!, `${WAITING_MAX} connections lack their PROXY protocol header, and this one is the oldest`);
    }
    this.waiting.set(socket, { address, sinceMs: this.options.nowMs() });
    // Health checks connect and disconnect, which is not worth a report.
    const lost = () => void this.waiting.delete(socket);
    socket.on("error", lost).on("close", lost);
    this.read(socket, Buffer.alloc(0));
  }

  sweep(nowMs: number, loginTimeoutMs: number): void {
    const timeoutMs = loginTimeoutMs < Infinity ? loginTimeoutMs : TIMEOUT_MS;
    for (const [socket, { sinceMs }] of this.waiting) {
      if (nowMs - sinceMs < timeoutMs) return;
      this.refuse(socket, `no complete PROXY protocol header within ${timeoutMs} ms (moldau.login.timeout.ms)`);
    }
  }

  close(): void {
    for (const socket of this.waiting.keys()) socket.destroy();
    this.waiting.clear();
  }

  private read(socket: Socket, consumed: Buffer): void {
    onFirstBytes(socket, (next) => {
      if (!this.waiting.has(socket)) return;
      const bytes = Buffer.concat([consumed, next.bytes]);
      const header = parseProxyHeader(bytes);
      if (header.kind === "invalid") return this.refuse(socket, `invalid PROXY protocol header: ${header.problem}`);
      if (header.kind === "absent" && this.proxies.requiresHeader) return this.refuse(socket, NO_HEADER);
      if (header.kind === "incomplete") {
        if (consume(socket, next, next.bytes.length)) this.read(socket, bytes);
        return;
      }
      if (!consume(socket, next, header.kind === "complete" ? header.length - consumed.length : 0)) return;
      if (header.kind === "complete" && header.client !== undefined) setProxiedClient(socket, header.client);
      this.waiting.delete(socket);
      this.options.accept(socket);
    });
  }

  private refuse(socket: Socket, reason: string): void {
    this.options.refused(this.waiting.get(socket)!.address, reason);
    this.waiting.delete(socket);
    socket.destroy();
  }
}

/**
 * Removes exactly `count` bytes from the connection, and leaves the client's own for TLS or the frame reader. `areRead` is
 * false if the bytes were only peeked at, and are still in the kernel. Returns false if the connection has failed.
 */
function consume(socket: Socket, { bytes, areRead }: FirstBytes, count: number): boolean {
  try {
    if (!areRead) readSync(descriptorOf(socket)!, bytes, 0, count, null);
    else if (count < bytes.length) socket.unshift(bytes.subarray(count));
    return true;
  } catch (error) {
    socket.destroy(error as Error);
    return false;
  }
}
