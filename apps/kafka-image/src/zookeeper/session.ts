// The five requests of ZooKeeper's protocol that brokers need to find each other. Source: zookeeper.jute and ZooDefs.java.
import { connect, type Socket } from "node:net";
import { splitAddress, timerMs } from "@moldau/base";

const OPERATION = { create: 1, getData: 4, setData: 5, getChildren: 8, closeSession: -11 } as const;
const NO_NODE = -101;
const EPHEMERAL = 1;
const ALL_PERMISSIONS = 31;
const ANY_VERSION = -1;
const NO_WATCH = Buffer.alloc(1);
/** A response begins with the request's id, a transaction id and an error code. */
const ERROR_POSITION = 12;
const BODY_POSITION = 16;
/** ZooKeeper's own limit, jute.maxbuffer. */
const FRAME_BYTES_MAX = 1 << 20;
const TIMEOUT_MS = 6_000;

/** One connection, with one request at a time. Its socket does not keep the process alive. Each method throws if it fails. */
export class Session {
  /** How long the nodes of a killed client remain. The server decides it. */
  timeoutMs = TIMEOUT_MS;
  private readonly chunks: AsyncIterator<Buffer, undefined>;
  private unread = Buffer.alloc(0);
  private lastRequestId = 0;

  private constructor(private readonly socket: Socket) {
    socket.unref().setTimeout(timerMs(TIMEOUT_MS), () => socket.destroy(new Error("no response")));
    // The next read throws the error.
    socket.on("error", () => undefined);
    this.chunks = socket[Symbol.asyncIterator]() as AsyncIterator<Buffer, undefined>;
  }

  static async open(server: string): Promise<Session> {
    const session = new Session(connect({ noDelay: true, ...splitAddress(server) }));
    const lastTransaction = Buffer.alloc(8);
    const sessionId = Buffer.alloc(8);
    const password = sized(Buffer.alloc(16));
    session.write(int(0), lastTransaction, int(TIMEOUT_MS), sessionId, password);
    try {
      session.timeoutMs = (await session.readFrame()).readInt32BE(4);
      return session;
    } catch (error) {
      session.socket.destroy();
      throw error;
    }
  }

  /** The node ends with the session. */
  async create(path: string, data: string): Promise<void> {
    const openToAll = [int(1), int(ALL_PERMISSIONS), sized("world"), sized("anyone")];
    await this.request(OPERATION.create, sized(path), sized(data), ...openToAll, int(EPHEMERAL));
  }

  async setData(path: string, data: string): Promise<void> {
    await this.request(OPERATION.setData, sized(path), sized(data), int(ANY_VERSION));
  }

  /** Returns undefined if the node does not exist. */
  async getData(path: string): Promise<string | undefined> {
    const body = await this.request(OPERATION.getData, sized(path), NO_WATCH);
    return body?.toString("utf8", 4, 4 + body.readInt32BE(0));
  }

  /** A node that does not exist has no children. */
  async getChildren(path: string): Promise<string[]> {
    const body = await this.request(OPERATION.getChildren, sized(path), NO_WATCH);
    if (body === undefined) return [];
    const names: string[] = [];
    for (let position = 4; names.length < body.readInt32BE(0);) {
      const end = position + 4 + body.readUInt32BE(position);
      names.push(body.toString("utf8", position + 4, end));
      position = end;
    }
    return names;
  }

  /** Removes the session's nodes. It waits for nothing, so it works while the process exits. */
  close(): void {
    this.write(int(++this.lastRequestId), int(OPERATION.closeSession));
    this.socket.destroySoon();
  }

  private async request(operation: number, ...fields: Buffer[]): Promise<Buffer | undefined> {
    this.write(int(++this.lastRequestId), int(operation), ...fields);
    const response = await this.readFrame();
    const errorCode = response.readInt32BE(ERROR_POSITION);
    if (errorCode === NO_NODE) return undefined;
    if (errorCode !== 0) throw new Error(`ZooKeeper's error code ${errorCode}`);
    return response.subarray(BODY_POSITION);
  }

  private write(...fields: Buffer[]): void {
    if (this.socket.writable) this.socket.write(sized(Buffer.concat(fields)));
  }

  private async readFrame(): Promise<Buffer> {
    const length = (await this.read(4)).readUInt32BE(0);
    if (length > FRAME_BYTES_MAX) throw new Error("the response is not ZooKeeper's");
    return this.read(length);
  }

  private async read(length: number): Promise<Buffer> {
    while (this.unread.length < length) {
      const { value } = await this.chunks.next();
      if (value === undefined) throw new Error("the connection was closed");
      this.unread = Buffer.concat([this.unread, value]);
    }
    const bytes = this.unread.subarray(0, length);
    this.unread = this.unread.subarray(length);
    return bytes;
  }
}

function int(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeInt32BE(value);
  return bytes;
}

function sized(value: string | Buffer): Buffer {
  const bytes = Buffer.from(value);
  return Buffer.concat([int(bytes.length), bytes]);
}
