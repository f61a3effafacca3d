// The process of the light clients: each has one connection to one node, and asks for metadata every few seconds.
import { connect, type Socket } from "node:net";
import { ApiKey, apis, type MetadataResponse, Reader, readResponseHeader } from "@moldau/protocol";
import { delay, monotonicMs } from "../cluster/machine";
import { request } from "../hostile/frames";

/** Passed as JSON in the first argument. */
export interface LightClientsTask {
  bootstrap: readonly string[];
  clients: number;
}

/** Sent to the run twice a second. */
export interface LightClientsProgress {
  /** Open connections by `host:port`. */
  connections: Record<string, number>;
  /** When the first one was opened. Unit: ms of the machine's monotonic clock. */
  firstMs: Record<string, number>;
  answered: number;
  /** Requests whose connection closed before the answer came. Their clients ask again. */
  interrupted: number;
  /** Answer times since the last message. */
  tookMs: number[];
}

const version = 12;
const everyMs = 5_000;
const arrivalsPerSecond = 1_000;
const retryMs = 100;
const progress: LightClientsProgress = { connections: {}, firstMs: {}, answered: 0, interrupted: 0, tookMs: [] };

/** A connection with one request at a time. */
class Line {
  isOpen = true;
  private received = Buffer.alloc(0);
  private waiting: ((answer: Buffer | undefined) => void) | undefined;
  readonly closed: Promise<void>;

  private constructor(
    private readonly socket: Socket,
    address: string,
  ) {
    progress.connections[address] = (progress.connections[address] ?? 0) + 1;
    progress.firstMs[address] ??= monotonicMs();
    socket.on("data", (chunk) => this.take(chunk as Buffer));
    this.closed = new Promise((resolve) =>
      socket.on("close", () => {
        this.isOpen = false;
        progress.connections[address]!--;
        this.waiting?.(undefined);
        resolve();
      }),
    );
  }

  /** Undefined if the server cannot be reached. */
  static open(address: string): Promise<Line | undefined> {
    const at = address.lastIndexOf(":");
    const socket = connect({ host: address.slice(0, at), port: Number(address.slice(at + 1)) });
    return new Promise((resolve) => {
      socket.once("connect", () => resolve(new Line(socket, address)));
      socket.on("error", () => resolve(undefined));
    });
  }

  /** Undefined if the connection closed before the answer came. */
  async ask(frame: Buffer): Promise<Buffer | undefined> {
    const fromMs = monotonicMs();
    const answer = await new Promise<Buffer | undefined>((resolve) => {
      this.waiting = resolve;
      this.socket.write(frame);
    });
    this.waiting = undefined;
    if (answer === undefined) progress.interrupted++;
    else {
      progress.answered++;
      progress.tookMs.push(monotonicMs() - fromMs);
    }
    return answer;
  }

  end(): void {
    this.socket.destroy();
  }

  private take(chunk: Buffer): void {
    this.received = Buffer.concat([this.received, chunk]);
    if (this.received.length < 4 || this.received.length < 4 + this.received.readInt32BE(0)) return;
    const answer = this.received.subarray(4);
    this.received = Buffer.alloc(0);
    this.waiting?.(answer);
  }
}

/** The address of the client's node, from the metadata of any gateway. */
async function find(client: number, bootstrap: readonly string[], frame: Buffer): Promise<string> {
  for (let turn = client; ; turn++) {
    const line = await Line.open(bootstrap[turn % bootstrap.length]!);
    const answer = line?.isOpen === true ? await line.ask(frame) : undefined;
    line?.end();
    if (answer !== undefined) {
      const reader = new Reader(answer);
      readResponseHeader(reader, ApiKey.Metadata, version);
      const { brokers } = apis.get(ApiKey.Metadata)!.readResponse(reader, version) as MetadataResponse;
      const node = brokers[client % brokers.length];
      if (node !== undefined) return `${node.host}:${node.port}`;
    }
    await delay(retryMs);
  }
}

async function live(client: number, { bootstrap }: LightClientsTask): Promise<never> {
  const frame = request("Metadata", version, { topics: [] }, 1, `light-${client}`);
  for (;;) {
    const line = await Line.open(await find(client, bootstrap, frame));
    if (line === undefined) await delay(retryMs);
    while (line?.isOpen === true) {
      await Promise.race([delay(everyMs * (0.5 + Math.random())), line.closed]);
      if (line.isOpen) await line.ask(frame);
    }
  }
}

const task = JSON.parse(process.argv[2]!) as LightClientsTask;
process.on("disconnect", () => process.exit(0));
setInterval(() => process.send?.({ ...progress, tookMs: progress.tookMs.splice(0) }), 500);
void (async () => {
  for (let client = 0; client < task.clients; client++) {
    void live(client, task);
    if (client % (arrivalsPerSecond / 20) === 0) await delay(50);
  }
})();
