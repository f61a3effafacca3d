// Kafka's controllers never call brokers, so their configuration has no credentials for the inter-broker listener. Moldau's controllers
// do, for example to compare replicas. A broker therefore opens a *callback* to each such controller: a connection to the controller
// listener, on which the controller is then the gRPC client. It begins with CALLBACK_MARK and the broker's node id.
import type { Socket } from "node:net";
import { backoffMs, type NodeId, timerMs } from "@moldau/base";

/** Neither HTTP/2 nor TLS begins with this byte, and a request of Kafka would have a negative length. */
export const CALLBACK_MARK = 0xb3;
const PREFACE_BYTES = 5;
const PREFACE_MS = 5_000;
/** An unused callback carries no pings, so TCP detects a peer that has vanished. */
const KEEP_ALIVE_MS = 5_000;
const BACKOFF = { firstMs: 50, maxMs: 2_000 };

/** The controller's end: the unused callback of each broker. */
export class Callbacks {
  private readonly offered = new Map<NodeId, Socket>();
  private readonly waiting = new Map<NodeId, () => void>();

  constructor(private readonly isExpected: (nodeId: NodeId) => boolean) {}

  accept(socket: Socket): void {
    const timer = setTimeout(() => socket.destroy(), PREFACE_MS).unref();
    let preface = Buffer.alloc(0);
    // The listener stays until the callback is taken, because only a socket that reads notices the peer's end.
    socket.on("data", (bytes: Buffer) => {
      preface = Buffer.concat([preface, bytes]);
      if (preface.length < PREFACE_BYTES) return;
      clearTimeout(timer);
      const nodeId = preface.readInt32BE(1);
      if (preface.length > PREFACE_BYTES || !this.isExpected(nodeId)) return void socket.destroy();
      this.offered.get(nodeId)?.destroy();
      this.offered.set(nodeId, socket);
      socket.once("close", () => this.offered.get(nodeId) === socket && this.offered.delete(nodeId));
      this.waiting.get(nodeId)?.();
    });
    socket.resume();
  }

  /** Resolves with a broker's callback, and rejects if it has none in time. */
  async take(nodeId: NodeId, timeoutMs: number): Promise<Socket> {
    if (!this.offered.has(nodeId)) {
      const { promise, resolve } = Promise.withResolvers<void>();
      const timer = setTimeout(resolve, timerMs(timeoutMs)).unref();
      this.waiting.set(nodeId, resolve);
      await promise;
      clearTimeout(timer);
      if (this.waiting.get(nodeId) === resolve) this.waiting.delete(nodeId);
    }
    const socket = this.offered.get(nodeId);
    if (socket === undefined) throw new Error(`node ${nodeId} has not connected to this controller`);
    this.offered.delete(nodeId);
    return socket.removeAllListeners("data").pause();
  }
}

/** The broker's end: keeps one callback to a controller open. `serve` gets each at its first call. Returns a function that ends this. */
export function keepCallback(nodeId: NodeId, dial: () => Promise<Socket>, serve: (socket: Socket) => void): () => void {
  let current: Socket | undefined;
  let timer: NodeJS.Timeout | undefined;
  let failures = 0;
  let isEnded = false;
  const retry = (): void => {
    if (!isEnded) timer = setTimeout(open, timerMs(backoffMs(BACKOFF, failures++, Math.random()))).unref();
  };
  function open(): void {
    dial().then((socket) => {
      if (isEnded) return void socket.destroy();
      if (socket.destroyed) return retry();
      current = socket.setKeepAlive(true, KEEP_ALIVE_MS).once("close", retry);
      const preface = Buffer.alloc(PREFACE_BYTES, CALLBACK_MARK);
      preface.writeInt32BE(nodeId, 1);
      socket.write(preface);
      socket.once("data", (first: Buffer) => {
        failures = 0;
        socket.pause().unshift(first);
        serve(socket);
      });
      socket.resume();
    }, retry);
  }
  open();
  return () => {
    isEnded = true;
    clearTimeout(timer);
    current?.destroy();
  };
}
