// Lets `moldau/client` run unchanged in virtual time. Its sockets end at simulated gateways.
import crypto from "node:crypto";
import { EventEmitter } from "node:events";
import { syncBuiltinESMExports } from "node:module";
import net from "node:net";
import timers from "node:timers/promises";
import tls from "node:tls";
import type { SeededRandom } from "@moldau/base";
import type { SimulatedProcess } from "../node/process";
import type { VirtualTime } from "../time/virtual-time";
import type { KafkaPorts, KafkaSocket } from "./kafka-ports";

/** Without a cost, a loop that polls the clock would never end. */
const ITERATION_MS = 0.2;
const NO_PORT = -1;

export interface SocketOptions {
  readonly port: number;
  readonly onread: { buffer(): Uint8Array; callback(bytes: number): boolean };
}

/** Decides when the messages of one socket continue. It must keep their order. */
export interface Route {
  /** `frame` is absent if the client closes the connection. */
  toServer(arrive: () => void, frame?: Buffer): void;
  toClient(arrive: () => void): void;
}

/** The part of `net.Socket` that the client uses. */
export class VirtualSocket extends EventEmitter {
  private connection: KafkaSocket | undefined;
  private unsent = Buffer.alloc(0);

  constructor(
    ports: KafkaPorts,
    process: SimulatedProcess,
    { port, onread }: SocketOptions,
    private readonly route: Route,
  ) {
    super();
    const receive = (frame: Uint8Array): void => {
      const bytes = Buffer.concat([Buffer.alloc(4), frame]);
      bytes.writeInt32BE(frame.length);
      for (let at = 0; at < bytes.length && this.connection;) {
        const count = bytes.copy(onread.buffer(), 0, at);
        at += count;
        onread.callback(count);
      }
    };
    this.connection = ports.connect(port, {
      process,
      onResponse: (frame) => route.toClient(() => receive(frame)),
      onClose: () => route.toClient(() => this.emit("close")),
    });
    setTimeout(() => this.emit(this.connection ? "connect" : "close"));
  }

  write(chunk: Uint8Array, written?: () => void): void {
    this.unsent = Buffer.concat([this.unsent, chunk]);
    if (this.unsent.length < 4 || this.unsent.length < 4 + this.unsent.readInt32BE()) return;
    const { connection } = this;
    const frame = this.unsent.subarray(4);
    this.route.toServer(() => connection?.request(frame), frame);
    this.unsent = Buffer.alloc(0);
    written?.();
  }

  destroy(): void {
    const { connection } = this;
    this.route.toServer(() => connection?.hangUp());
    this.connection = undefined;
  }

  setKeepAlive(): void {}
  cork(): void {}
  uncork(): void {}
}

function replace(module: object, replacements: Record<string, unknown>): () => void {
  const before = Object.entries(module).filter(([name]) => name in replacements);
  Object.assign(module, replacements);
  return () => void Object.assign(module, Object.fromEntries(before));
}

/** Replaces the functions of Node's modules that the client uses for I/O, time and ids, until the returned function is called. */
export function replaceClientModules(
  time: VirtualTime,
  random: SeededRandom,
  connect: (options: SocketOptions) => VirtualSocket,
): () => void {
  const sleep = (ms: number, value?: unknown, { signal }: { signal?: AbortSignal } = {}) =>
    new Promise((resolve, reject) => {
      const abort = (): void => reject(new DOMException("The operation was aborted", "AbortError"));
      if (signal?.aborted) return abort();
      signal?.addEventListener("abort", abort);
      time.after(Math.max(ms, ITERATION_MS), () => {
        signal?.removeEventListener("abort", abort);
        resolve(value);
      });
    });
  const restores = [
    replace(timers, { setTimeout: sleep, setImmediate: () => sleep(0) }),
    replace(net, { connect }),
    // The client tries TLS to find out why a new connection was closed. No simulated port has it.
    replace(tls, { connect: (options: SocketOptions) => connect({ ...options, port: NO_PORT }) }),
    replace(crypto, {
      randomUUID: () => "xxxxxxxx-xxxx-4xxx-8xxx-xxxxxxxxxxxx".replace(/x/g, () => random.below(16).toString(16)),
      randomInt: (a: number, b = 0) => Math.min(a, b) + Math.floor(random.next() * Math.abs(a - b)),
    }),
  ];
  // The client loads node:tls with `import()`.
  syncBuiltinESMExports();
  return () => {
    restores.forEach((restore) => restore());
    syncBuiltinESMExports();
  };
}
