// Lets `moldau/client` run unchanged in a simulation, by replacing the functions of Node's modules that it uses for I/O and time.
import { EventEmitter } from "node:events";
import net, { type OnReadOpts } from "node:net";
import timers from "node:timers/promises";
import type { KafkaSocket } from "../network/kafka-ports";
import { SimulatedProcess } from "../node/process";
import type { Owner } from "../time/virtual-time";
import type { World } from "../world";

const FIRST_PROCESS_ID = 2_000;
/** The workers of one process find each other under this global. */
const QUARANTINES = Symbol.for("moldau.quarantines");

export function sleep(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms));
}

/** The processes in which real clients run. */
export class ClientProcesses {
  readonly #byOwner = new Map<Owner, SimulatedProcess>();
  readonly #sockets: Socket[] = [];
  readonly #clocksAheadMs = new Map<Owner, number>();
  readonly #now = Date.now;
  readonly #originals = { connect: net.connect, setTimeout: timers.setTimeout, setImmediate: timers.setImmediate };

  constructor(private readonly world: World) {
    const connect = (options: SocketOptions) => {
      this.#sockets.push(new Socket(world, this.#byOwner.get(world.time.current)!, options));
      return this.#sockets.at(-1);
    };
    const sets = new Map<Owner, Set<unknown>>();
    const setOf = (owner: Owner) => sets.get(owner) ?? sets.set(owner, new Set()).get(owner);
    Object.defineProperty(globalThis, QUARANTINES, { configurable: true, get: () => setOf(world.time.current) });
    Date.now = () => this.#now() + (this.#clocksAheadMs.get(world.time.current) ?? 0);
    Object.assign(net, { connect });
    Object.assign(timers, { setTimeout: sleep, setImmediate: () => new Promise((resolve) => setImmediate(resolve)) });
  }

  spawn({ clockAheadMs = 0 } = {}): SimulatedProcess {
    const process = new SimulatedProcess(FIRST_PROCESS_ID + this.#byOwner.size, 1);
    this.#byOwner.set(process.owner, process);
    if (clockAheadMs !== 0) this.#clocksAheadMs.set(process.owner, clockAheadMs);
    this.world.network.attach(process);
    return process;
  }

  /** Closes the connections of a process, as the restart of a proxy does. */
  disconnect(process: SimulatedProcess): void {
    for (const socket of this.#sockets.filter((each) => each.process === process)) {
      socket.destroy();
      this.world.time.after(0, () => socket.emit("close"), process.owner);
    }
  }

  restoreModules(): void {
    const { connect, ...ofTimers } = this.#originals;
    Object.assign(net, { connect });
    Object.assign(timers, ofTimers);
    Date.now = this.#now;
    Reflect.deleteProperty(globalThis, QUARANTINES);
  }
}

interface SocketOptions {
  readonly port: number;
  readonly onread: OnReadOpts & { buffer(): Uint8Array };
}

class Socket extends EventEmitter {
  #socket: KafkaSocket | undefined;
  #unsent = Buffer.alloc(0);

  constructor(
    { ports }: World,
    readonly process: SimulatedProcess,
    { port, onread }: SocketOptions,
  ) {
    super();
    const onResponse = (frame: Uint8Array): void => {
      const bytes = Buffer.concat([Buffer.alloc(4), frame]);
      bytes.writeInt32BE(frame.length);
      for (let at = 0; at < bytes.length && this.#socket !== undefined;) {
        const space = onread.buffer();
        const count = bytes.copy(space, 0, at);
        at += count;
        onread.callback(count, space);
      }
    };
    this.#socket = ports.connect(port, { process, onResponse, onClose: () => this.emit("close") });
    const refused = this.#socket === undefined && Object.assign(new Error("refused"), { code: "ECONNREFUSED" });
    setImmediate(() => (refused ? this.emit("error", refused) : this.emit("connect")));
  }

  write(chunk: Uint8Array): void {
    this.#unsent = Buffer.concat([this.#unsent, chunk]);
    if (this.#unsent.length < 4 || this.#unsent.length < 4 + this.#unsent.readInt32BE()) return;
    this.#socket?.request(this.#unsent.subarray(4));
    this.#unsent = Buffer.alloc(0);
  }

  destroy(): void {
    this.#socket?.hangUp();
    this.#socket = undefined;
  }

  setKeepAlive(): void {}
  cork(): void {}
  uncork(): void {}
}
