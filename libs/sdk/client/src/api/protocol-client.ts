import type { Admin } from "./admin";

/** The codecs of one API of Kafka's protocol, and the versions that the caller can use. */
export interface ProtocolCall<Request, Response> {
  readonly key: number;
  readonly name: string;
  readonly min: number;
  readonly max: number;
  write(writer: unknown, message: Request, version: number): void;
  read(reader: unknown, version: number): Response;
  /** May provide the memory for a response of this length. What is decoded from it is valid until that memory is reused. */
  readonly memoryFor?: (length: number) => Uint8Array | undefined;
}

/** Single requests of Kafka's protocol, for Moldau's own services. Nothing is retried, except by `admin`. */
export interface ProtocolClient {
  /** Shares the connections. */
  readonly admin: Admin;
  /** Sends a request to any node that can be reached. It may be sent to several nodes. */
  requestAny<Q, S>(call: ProtocolCall<Q, S>, request: NoInfer<Q> | ((version: number) => NoInfer<Q>)): Promise<S>;
  /** Requests with the same `connection` number share a connection to the node, and keep their order. */
  request<Q, S>(
    target: { nodeId: number; connection: number; timeoutMs: number },
    call: ProtocolCall<Q, S>,
    request: NoInfer<Q> | ((version: number) => NoInfer<Q>),
  ): Promise<S>;
  /** Learns the current addresses of the nodes. */
  refreshNodes(): Promise<void>;
  close(): Promise<void>;
}
