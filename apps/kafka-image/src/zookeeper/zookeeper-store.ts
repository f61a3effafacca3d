// The record in the user's ZooKeeper, at the node `moldau` below the chroot path.
import type { Socket } from "node:net";
import { withinOrThrow } from "@moldau/timers";
import { type Client, createClient, Exception, type Stat } from "node-zookeeper-client";
import { type ClusterRecord, EMPTY_RECORD } from "../decide/cluster-record";
import type { ZooKeeperConnect } from "../decide/zookeeper-connect";

const REQUEST_MS = 5_000;
/** The longest pause between two attempts to connect. */
const SPIN_MS = 500;
const EARLIER_NODE_PREFIX = "moldau-";

type Done<T> = (error: Error | Exception | null, result?: T) => void;

/** The internals of the library for which it has no options. */
interface ConnectionManager {
  readonly socket: Socket;
  onSocketData(bytes: Buffer): void;
}

export class ZooKeeperStore {
  private client: Client | undefined;
  private readonly path: string;

  constructor(private readonly connect: ZooKeeperConnect) {
    this.path = `${connect.chroot}/moldau`;
  }

  async read() {
    const [node, kafkaIds, topNodes] = await Promise.all([
      this.node(this.path),
      this.children(`${this.connect.chroot}/brokers/ids`),
      this.children("/"),
    ]);
    return {
      record: node === undefined ? EMPTY_RECORD : (JSON.parse(node.text) as ClusterRecord),
      kafkaIds,
      earlierCount: topNodes.filter((name) => name.startsWith(EARLIER_NODE_PREFIX)).length,
      isEmbedded: false,
      replace: this.replacer(node?.version),
    };
  }

  disconnect(): void {
    this.client?.close();
    this.client = undefined;
  }

  /** A ZooKeeper that has lost its data counts versions from 0 again, so a version is valid only on the connection that read it. */
  private replacer(version: number | undefined): (record: ClusterRecord) => Promise<boolean> {
    const reader = this.client;
    return async (record) => {
      const { path, connect } = this;
      const data = Buffer.from(JSON.stringify(record));
      if (version === undefined && connect.chroot !== "") {
        await this.request([], (client, done) => client.mkdirp(connect.chroot, done));
      }
      if (reader === undefined || reader !== this.client) return false;
      const conflicts = [Exception.NODE_EXISTS, Exception.BAD_VERSION, Exception.NO_NODE];
      const result = await this.request<string | Stat>(conflicts, (client, done) =>
        version === undefined ? client.create(path, data, done) : client.setData(path, data, version, done),
      );
      return result !== undefined;
    };
  }

  private node(path: string): Promise<{ text: string; version: number } | undefined> {
    return this.request([Exception.NO_NODE], (client, done) =>
      client.getData(path, (error, data, stat) =>
        error ? done(error) : done(null, { text: String(data), version: stat.version }),
      ),
    );
  }

  private async children(path: string): Promise<string[]> {
    return (await this.request<string[]>([Exception.NO_NODE], (client, done) => client.getChildren(path, done))) ?? [];
  }

  /** Resolves with undefined for the `expected` error codes. */
  private async request<T>(expected: readonly number[], send: (client: Client, done: Done<T>) => void) {
    const client = (this.client ??= this.open());
    const response = new Promise<T | undefined>((resolve, reject) =>
      send(client, (error, result) => {
        if (!error) resolve(result);
        else if (expected.includes((error as Exception).code)) resolve(undefined);
        else reject(new Error(error.name));
      }),
    );
    try {
      return await withinOrThrow(REQUEST_MS, response, () => new Error("no response"));
    } catch (error) {
      if (this.client === client) this.disconnect();
      throw error;
    }
  }

  private open(): Client {
    const client = createClient(this.connect.servers.join(), { spinDelay: SPIN_MS });
    const { connectionManager } = client as unknown as { connectionManager: ConnectionManager };
    // The library throws in its socket's listener at a response that it does not expect, which would end the broker. That happens
    // when a client is closed while it connects.
    const receive = connectionManager.onSocketData.bind(connectionManager);
    connectionManager.onSocketData = (bytes) => {
      try {
        receive(bytes);
      } catch {
        connectionManager.socket.destroy();
      }
    };
    // The connection must not keep a server alive that has stopped.
    client.on("connected", () => connectionManager.socket.unref());
    // A ZooKeeper that has lost its data would reject the former session forever.
    client.on("disconnected", () => {
      if (this.client === client) process.nextTick(() => this.client === client && this.disconnect());
    });
    client.connect();
    return client;
  }
}
