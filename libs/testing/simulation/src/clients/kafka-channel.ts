import { Reader, readResponseHeader, Writer, writeRequestHeader } from "@moldau/protocol";
import type { KafkaPeer } from "../network/kafka-connection";
import type { KafkaPorts, KafkaSocket } from "../network/kafka-ports";
import type { Client } from "./client";

/** Longer than a gateway waits for a broker, so that a client usually receives the gateway's own error. */
const REQUEST_TIMEOUT_MS = 4_000;

/** One version of one API, with its codecs. */
export interface KafkaApi<Request, Response> {
  readonly apiKey: number;
  readonly version: number;
  write(writer: Writer, request: Request, version: number): void;
  read(reader: Reader, version: number): Response;
}

/** A client's connection to one port. It connects on demand, and closes when a request times out, as Kafka's clients do. */
export class KafkaChannel {
  #socket: KafkaSocket | undefined;
  #nextCorrelationId = 0;
  /** The requests in flight, oldest first. Each takes its response frame, or undefined if the connection has closed. */
  readonly #pending: ((frame: Uint8Array | undefined) => void)[] = [];

  constructor(
    private readonly client: Client,
    private readonly ports: KafkaPorts,
    private readonly port: number,
    private readonly options: Pick<KafkaPeer, "readMs"> & { requestTimeoutMs?: number } = {},
  ) {}

  get inFlight(): number {
    return this.#pending.length;
  }

  /** Resolves with undefined if the connection fails; the request may have been processed in that case. */
  send<Request, Response>(api: KafkaApi<Request, Response>, request: Request): Promise<Response | undefined> {
    const socket = (this.#socket ??= this.#connect());
    if (socket === undefined) return Promise.resolve(undefined);
    const { apiKey, version } = api;
    const correlationId = this.#nextCorrelationId++;
    const writer = new Writer();
    writeRequestHeader(writer, { apiKey, apiVersion: version, correlationId, clientId: this.client.name });
    api.write(writer, request, version);
    socket.request(Uint8Array.from(writer.toBytes()));
    const timer = setTimeout(() => this.#close(socket), this.options.requestTimeoutMs ?? REQUEST_TIMEOUT_MS);
    return new Promise((resolve) =>
      this.#pending.push((frame) => {
        clearTimeout(timer);
        if (frame === undefined) return resolve(undefined);
        const reader = new Reader(frame);
        readResponseHeader(reader, apiKey, version);
        resolve(api.read(reader, version));
      }),
    );
  }

  /** The next request connects again. */
  close(): void {
    if (this.#socket !== undefined) this.#close(this.#socket);
  }

  #connect(): KafkaSocket | undefined {
    const socket: KafkaSocket | undefined = this.ports.connect(this.port, {
      process: this.client.process,
      readMs: this.options.readMs,
      onResponse: (frame) => {
        if (this.#socket === socket) this.#pending.shift()!(frame);
      },
      onClose: () => this.#close(socket!),
    });
    return socket;
  }

  #close(socket: KafkaSocket): void {
    if (this.#socket !== socket) return;
    this.#socket = undefined;
    socket.hangUp();
    for (const fail of this.#pending.splice(0)) fail(undefined);
  }
}
