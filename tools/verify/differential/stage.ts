// One of the two clusters, with the requests sent to it and its answers.
import { ApiKey, apis, Reader, readResponseHeader } from "@moldau/protocol";
import type { ClientLogin } from "@moldau/sasl";
import { Connection, type ConnectionOptions, type Outcome } from "./connection";
import { logIn } from "./login";
import { Normaliser } from "./normalise";
import { requestBytes } from "./request";

// eslint-disable-next-line @typescript-eslint/no-explicit-any -- answers of any API; scenarios pick what they need
export type Answer = any;

export interface Exchange {
  /** The API's name, or "bytes" for an invalid request. */
  readonly api: string;
  readonly version: number;
  readonly label: string;
  readonly answer: unknown;
}

export type VersionRange = { readonly min: number; readonly max: number };
export type Body = object | ((version: number) => object | undefined);

export class Stage {
  readonly exchanges: Exchange[];
  readonly topicIds: Map<string, string>;
  private readonly normaliser: Normaliser;
  private readonly connection: Connection;
  private correlationId = 0;

  constructor(
    readonly name: "apache" | "moldau",
    private readonly address: string,
    /** The versions that both clusters support. */
    readonly versions: ReadonlyMap<number, VersionRange>,
    private readonly options: ConnectionOptions = {},
    /** The stage of another user of this cluster: both record into one list. */
    other?: Stage,
  ) {
    this.exchanges = other?.exchanges ?? [];
    this.topicIds = other?.topicIds ?? new Map<string, string>();
    this.normaliser = other?.normaliser ?? new Normaliser();
    this.connection = new Connection(address, options);
  }

  /** The same cluster over another connection, as another user or from another address. */
  as(options: ConnectionOptions): Stage {
    return new Stage(this.name, this.address, this.versions, options, this);
  }

  /** Whether both support it. */
  serves(key: number, version = this.versions.get(key)?.max ?? 0): boolean {
    const range = this.versions.get(key);
    return range !== undefined && version >= range.min && version <= range.max;
  }

  maxOf(key: number): number {
    return this.versions.get(key)!.max;
  }

  /** The newest version of `key` that both support, up to `limit`. */
  newest(key: number, limit = Infinity): number {
    return Math.min(limit, this.maxOf(key));
  }

  /** Sends a request and records the exchange; returns the decoded answer, or undefined if there was none. */
  async ask(
    key: number,
    version: number,
    label: string,
    body: object,
    options: { waitMs?: number } = {},
  ): Promise<Answer> {
    if (!this.serves(key, version)) return undefined;
    const bytes = requestBytes(key, version, body, ++this.correlationId);
    if (bytes === undefined) return undefined;
    const outcome = await this.connection.send(bytes, options);
    const { value, plain } = this.decode(key, version, outcome);
    this.exchanges.push({ api: apis.get(key)!.name, version, label, answer: plain });
    return value;
  }

  /** Sends a request over a connection of its own after a moment, outside of the comparison: something that happens during another one. */
  async meanwhile(key: number, version: number, body: object): Promise<void> {
    const connection = new Connection(this.address, this.options);
    await new Promise((resolve) => setTimeout(resolve, 300));
    await connection.send(requestBytes(key, version, body, 1)!);
    connection.close();
  }

  /** Sends a request in each version that both support. `body` may be a function of the version; undefined skips the version. */
  async each(
    key: number,
    label: string,
    body: Body,
    options: { from?: number; to?: number; waitMs?: number } = {},
  ): Promise<void> {
    const range = this.versions.get(key);
    if (range === undefined) return;
    const { from = range.min, to = range.max } = options;
    for (let version = Math.max(from, range.min); version <= Math.min(to, range.max); version++) {
      const draft = typeof body === "function" ? body(version) : body;
      if (draft !== undefined) await this.ask(key, version, label, draft, options);
    }
  }

  /** Repeats a request, outside of the comparison, until `isDone`; for changes that take a moment. */
  async until(key: number, version: number, body: object, isDone: (answer: Answer) => boolean): Promise<Answer> {
    const deadline = Date.now() + 60_000;
    for (;;) {
      const bytes = requestBytes(key, version, body, ++this.correlationId)!;
      const { value } = this.decode(key, version, await this.connection.send(bytes));
      if (value !== undefined && isDone(value)) return value;
      if (Date.now() > deadline)
        throw new Error(
          `${this.name}: ${apis.get(key)!.name} v${version} never gave the expected answer: ${JSON.stringify(value)}`,
        );
      await new Promise((resolve) => setTimeout(resolve, 50));
    }
  }

  /** Logs in over a connection of its own, and records how that went. */
  async login(label: string, login: ClientLogin): Promise<void> {
    const connection = new Connection(this.address);
    const answer = await logIn((bytes) => connection.send(bytes), login);
    connection.close();
    this.exchanges.push({ api: "SaslAuthenticate", version: 2, label, answer });
  }

  /** Records something that a scenario has computed from answers. */
  note(api: string, label: string, answer: unknown): void {
    this.exchanges.push({ api, version: 0, label, answer });
  }

  /** Sends raw bytes, with a length that may be wrong; records only whether there was an answer, and its first fields. */
  async bytes(label: string, bytes: Uint8Array, options: { length?: number; waitMs?: number } = {}): Promise<void> {
    const outcome = await this.connection.send(bytes, options);
    const answer = "frame" in outcome ? { answered: outcome.frame.subarray(4, 12).toString("hex") } : outcome;
    this.exchanges.push({ api: "bytes", version: 0, label, answer });
  }

  /** Creates a topic with all partitions on the first broker, and waits until it is known. */
  async topic(name: string, partitions = 1, configs: Record<string, string> = {}): Promise<string> {
    const assignments = Array.from({ length: partitions }, (_, partitionIndex) => ({ partitionIndex, brokerIds: [1] }));
    const topic = {
      name,
      numPartitions: -1,
      replicationFactor: -1,
      assignments,
      configs: Object.entries(configs).map(([key, value]) => ({ name: key, value })),
    };
    await this.until(ApiKey.CreateTopics, 7, { topics: [topic] }, ({ topics }) =>
      [0, 36].includes(topics[0].errorCode),
    );
    return this.known(name);
  }

  /** Waits until the topic has leaders; returns its id. */
  async known(name: string): Promise<string> {
    const { topics } = await this.until(
      ApiKey.Metadata,
      12,
      { topics: [{ name }], allowAutoTopicCreation: false },
      (answer) =>
        answer.topics[0].errorCode === 0 && answer.topics[0].partitions.every((each: Answer) => each.leaderId > 0),
    );
    // Apache Kafka publishes the metadata before its replica becomes the leader. Source: BrokerMetadataPublisher.
    if (this.name === "apache") await this.leadersServe(name, topics[0].partitions.length);
    this.topicIds.set(name, topics[0].topicId);
    return topics[0].topicId;
  }

  /** Waits until the first broker has applied all metadata so far, which a separate gateway may have seen before it. */
  async awaitBroker(): Promise<void> {
    const name = `marker-${this.topicIds.size}`;
    await this.topic(name);
    await this.leadersServe(name, 1);
  }

  close(): void {
    this.connection.close();
  }

  private async leadersServe(name: string, length: number): Promise<void> {
    const partitions = Array.from({ length }, (_, partitionIndex) => ({ partitionIndex, timestamp: -1 }));
    await this.until(ApiKey.ListOffsets, 7, { replicaId: -1, topics: [{ name, partitions }] }, ({ topics }) =>
      topics[0].partitions.every(({ errorCode }: Answer) => errorCode === 0),
    );
  }

  private decode(key: number, version: number, outcome: Outcome): { value: Answer; plain: unknown } {
    if (!("frame" in outcome)) return { value: undefined, plain: outcome };
    const reader = new Reader(outcome.frame);
    readResponseHeader(reader, key, version);
    const value = apis.get(key)!.readResponse(reader, version);
    this.normaliser.learnTopics(value);
    const left = reader.remaining > 0 ? { bytesLeft: reader.remaining } : {};
    return { value, plain: { ...(this.normaliser.plain(value) as object), ...left } };
  }
}
