import { Lent } from "@moldau/base";
import type { Connection, EndedBy, KafkaServerOptions } from "@moldau/net";
import { chunksOf } from "@moldau/protocol";
import type { SimulatedProcess } from "../node/process";
import type { Network } from "./network";

/** The client's side of a connection. Its functions run in the client's process. */
export interface KafkaPeer {
  readonly process: SimulatedProcess;
  /** How long it takes to read a response. The gateway holds the response's memory meanwhile. Default: no time. */
  readonly readMs?: ((sizeBytes: number) => number) | undefined;
  onResponse(frame: Uint8Array): void;
  onClose(): void;
}

/** The port that has accepted a connection. */
export interface AcceptingPort<D> {
  readonly process: SimulatedProcess;
  readonly port: number;
  readonly label: string;
  readonly options: KafkaServerOptions<D>;
  readonly connections: Set<Connection<D>>;
  /** The responses that the clients of all its server's ports have not read yet. */
  readonly unread: { sizeBytes: number };
}

interface Exchange {
  readonly frame: Uint8Array;
  readonly pipeline: number | undefined;
  isStarted: boolean;
  isFrameFree: boolean;
  readonly lent: Lent;
  /** Undefined while the handler runs; null for a request without a response. */
  response: Uint8Array | null | undefined;
}

/**
 * A client's connection to a gateway, by the rules of `libs/drivers/net`: requests of one pipeline run concurrently, all others
 * run alone, and responses leave in the order of the requests. Like TCP, it delivers frames in order or breaks.
 */
export class KafkaConnection<D> implements Connection<D> {
  readonly remoteAddress = "sim";
  readonly remotePort: number;
  readonly localPort: number;
  readonly label: string;
  readonly openedAtMs: number;
  readonly protocol = undefined;
  readonly peerCertificate = undefined;
  readonly heldSinceMs = 0;
  data!: D;
  bytesIn = 0;
  bytesOut = 0;
  isNeeded: (() => boolean) | undefined;
  readonly #aborting = new AbortController();
  readonly #exchanges: Exchange[] = [];
  readonly #forget: () => void;
  #leaving: { reason: string; endedBy: EndedBy } | undefined;

  constructor(
    readonly id: number,
    private readonly network: Network,
    private readonly client: KafkaPeer,
    private readonly server: AcceptingPort<D>,
  ) {
    this.remotePort = client.process.nodeId;
    this.localPort = server.port;
    this.label = server.label;
    this.openedAtMs = network.time.nowMs;
    this.#forget = network.watch(client.process, server.process, (why) =>
      server.process.alive ? this.close(why, "client") : client.onClose(),
    );
    network.send(client.process, server.process, () => {
      this.data = server.options.open(this);
      server.connections.add(this);
    });
  }

  get signal(): AbortSignal {
    return this.#aborting.signal;
  }
  get closed(): boolean {
    return this.signal.aborted;
  }
  get isLeaving(): boolean {
    return this.#leaving !== undefined;
  }
  get inFlight(): number {
    return this.#exchanges.length;
  }

  /** The client sends a request. The frame belongs to the gateway from then on. */
  request(frame: Uint8Array): void {
    this.network.send(this.client.process, this.server.process, () => {
      if (this.closed) return;
      this.bytesIn += frame.length;
      const pipeline = this.server.options.pipeline?.(frame);
      const lent = new Lent();
      this.#exchanges.push({ frame, pipeline, isStarted: false, isFrameFree: false, lent, response: undefined });
      this.#advance();
    });
  }

  /** The client closes the connection. */
  hangUp(): void {
    this.network.send(this.client.process, this.server.process, () => this.close("the client closed it", "client"));
  }

  close(reason: string, endedBy: EndedBy = "owner"): void {
    if (this.closed) return;
    this.#aborting.abort();
    this.#forget();
    for (const { lent, response } of this.#exchanges) if (response !== undefined) lent.giveBack();
    if (this.server.connections.delete(this)) this.server.options.closed?.(this, reason, endedBy);
    this.network.send(this.server.process, this.client.process, () => this.client.onClose());
  }

  leave(reason: string, endedBy: EndedBy = "moved"): void {
    this.#leaving ??= { reason, endedBy };
    this.#advance();
  }

  mute(): void {
    throw new Error("the simulation has no quotas");
  }

  loggedIn(): void {
    throw new Error("the simulation has no authentication");
  }

  #advance(): void {
    const exchanges = this.#exchanges;
    while (!this.closed && exchanges[0]?.response !== undefined) this.#respond(exchanges.shift()!);
    if (this.closed) return;
    if (this.#leaving !== undefined && this.isNeeded?.() !== true) {
      if (exchanges[0]?.isStarted !== true) this.close(this.#leaving.reason, this.#leaving.endedBy);
      return;
    }
    for (const [i, exchange] of exchanges.entries()) {
      if (i > 0 && (exchange.pipeline === undefined || exchange.pipeline !== exchanges[0]!.pipeline)) return;
      if (!exchange.isStarted) this.#start(exchange);
    }
  }

  #start(exchange: Exchange): void {
    exchange.isStarted = true;
    const memory = {
      frameIsFree: () => void (exchange.isFrameFree = true),
      lend: (giveBack: () => void) => exchange.lent.lend(giveBack),
      acceptsFileRanges: false,
    };
    this.server.options.handle(exchange.frame, this, memory).then(
      (pieces) => {
        exchange.response = pieces && Buffer.concat(chunksOf(pieces));
        if (this.closed) exchange.lent.giveBack();
        this.#advance();
      },
      (error: unknown) => {
        exchange.lent.giveBack();
        this.close(String(error), "refused_request");
      },
    );
  }

  #respond({ frame, isFrameFree, lent, response }: Exchange): void {
    // A real server reuses this memory, so code that still reads it must find other bytes.
    if (isFrameFree) frame.fill(0xee);
    if (!response) return lent.giveBack();
    this.bytesOut += response.length;
    const send = () => {
      lent.giveBack();
      if (!this.closed)
        this.network.send(this.server.process, this.client.process, () => this.client.onResponse(response));
    };
    if (this.client.readMs === undefined) return send();
    const { unread, options, process } = this.server;
    unread.sizeBytes += response.length;
    lent.lend(() => void (unread.sizeBytes -= response.length));
    this.network.time.after(this.client.readMs(response.length), send, process.owner);
    // A real server stops reading requests at this point, and then closes its slowest connections.
    if (unread.sizeBytes > (options.limits?.maxQueuedBytes ?? Infinity)) this.close("no memory is left", "memory");
  }
}
