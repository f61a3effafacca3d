// One socket to one node. When it opens, the node's certificate is checked, versions are negotiated, and the client
// authenticates; requests are answered in the order they were sent.
// States: opening → open → closed. Any failure closes the connection and rejects all pending requests with the reason.
// While the node throttles the client (throttle_time_ms), nothing is sent.
import { connect, type OnReadOpts, type Socket } from "node:net";
import type { TLSSocket } from "node:tls";
import { formatAddress, KafkaError, timerMs, MOLDAU_VERSION } from "@moldau/base";
import { framed, FrameReader } from "@moldau/net";
import {
  ANSWER_BUDGET,
  type ApiVersionsResponse,
  Reader,
  readResponseHeader,
  traceTag,
  writeRequestHeader,
  Writer,
} from "@moldau/protocol";
import type { ConnectionHooks, SaslOptions } from "./api";
import { type Call, calls, messageFor, type RequestFor } from "./calls";
import { isClientError, KafkaClientError } from "./client-error";
import type { EarlyStage } from "./security/early-stage";
import { authenticate, authenticateCustom, type Exchange } from "./security/authenticate";
import { SaslSession } from "./security/sasl-session";
import { certificateOf, type NodeCertificate } from "./security/node-certificate";
import type { TlsConnector } from "./security/tls-connector";
import { refusedHandshake } from "./security/tls-failure";
import { ThrottleQueue } from "./throttle-queue";
import { Traffic } from "./traffic";

/** Maximum size of a response. A Fetch response holds up to its byte limit or one batch, whichever is larger. */
const ANSWER_BYTES_MAX = 128 * 1024 * 1024;
const CONNECT_MS = 10_000;
/** Load balancers silently drop a connection that is idle for a minute or more. */
const KEEP_ALIVE_MS = 30_000;
/** A connection that has been idle for this long must respond to a probe before it is used for a request. */
const RESTED_MS = 10_000;
const PROBE_MS = 3_000;
/** A timer that fires at least this late shows that the event loop was blocked. */
const BLOCKED_MS = 100;
/** These requests wait at the broker by design, so the hook `requestMsMax` does not limit them. */
const WAITING_API_KEYS = [calls.fetch.key, calls.joinGroup.key, calls.syncGroup.key];
const SOFTWARE_NAME = "moldau-client";

export interface ConnectionOptions {
  /** Called when the node has closed a connection that was in use. */
  onLost?: () => void;
  host: string;
  port: number;
  clientId: string;
  /** Time limit for connecting, negotiating versions and authenticating. Default: 10 s. */
  connectMs?: number;
  /** Encrypts the connection. */
  tls?: TlsConnector | undefined;
  sasl?: SaslOptions | undefined;
  /** Called when the node closes a new connection without a response. Returns an error if the client's settings are the cause. */
  whyClosed?(stage: EarlyStage): Promise<Error | undefined>;
  /** Counts this connection's traffic. */
  traffic?: Traffic;
  hooks?: ConnectionHooks;
}

interface PendingRequest {
  correlationId: number;
  apiKey: number;
  apiName: string;
  sentMs: number;
  version: number;
  timer: NodeJS.Timeout;
  memoryFor: Call<unknown, unknown>["memoryFor"];
  /** Decodes the response body, and resolves the request. */
  take(reader: Reader): void;
  fail(error: Error): void;
}

export class Connection {
  /** The node's response to ApiVersions. */
  apiVersions: ApiVersionsResponse | undefined;
  /** The node's verified certificate; undefined without TLS. */
  certificate: NodeCertificate | undefined;
  /** With TLS, undefined until the certificates are loaded. */
  private socket: Socket | undefined;
  private readonly login: SaslSession | undefined;
  /**
   * How far the connection has come. If the node closes it in an `EarlyStage`, the likely cause is a missing or superfluous
   * TLS or SASL setting, which `whyClosed` examines. "lost" means that the other side has ended the connection.
   */
  private stage: "connecting" | EarlyStage | "in use" | "lost" = "connecting";
  /** The node's versions of each API, by API key. */
  private readonly ranges = new Map<number, { min: number; max: number }>();
  private readonly waiting: PendingRequest[] = [];
  private failHandshake: ((reason: Error) => void) | undefined;
  /** Set between the authentication and the next response, if the node has named a reason to close the connection. */
  private closingHint: string | undefined;
  private nextCorrelationId = 0;
  private usedMs = performance.now();
  private closedBy: Error | undefined;
  private readonly throttleQueue = new ThrottleQueue();
  private readonly traffic: Traffic;

  private constructor(
    private readonly options: ConnectionOptions,
    private readonly onClosed: (reason: Error) => void,
  ) {
    this.traffic = options.traffic ?? new Traffic();
    this.traffic.connectionsMade++;
    if ((options.hooks?.sasl ?? options.sasl) !== undefined) {
      this.login = new SaslSession(
        () => this.authenticate(),
        (error) => this.close(this.reauthenticationError(error)),
      );
    }
    if (options.tls === undefined && options.hooks?.openSocket === undefined) this.use(connect(this.socketOptions()));
  }

  private socketOptions(): { host: string; port: number; noDelay: boolean; onread: OnReadOpts } {
    const { host, port } = this.options;
    const reader = new FrameReader({
      maxFrameBytes: ANSWER_BYTES_MAX,
      memoryFor: (length) => this.waiting[0]?.memoryFor?.(length),
      onFrame: (frame) => this.onFrame(frame),
    });
    return {
      host,
      port,
      noDelay: true,
      // The socket reads directly into the frame, so that large answers are not copied.
      onread: {
        buffer: () => reader.space(),
        callback: (bytes) => {
          this.traffic.bytesIn += bytes;
          try {
            reader.filled(bytes);
          } catch (error) {
            this.lost(this.connectionError(messageOf(error)));
          }
          return this.closedBy === undefined && this.stage !== "lost";
        },
      },
    };
  }

  private use(socket: Socket): void {
    this.socket = socket;
    // A custom socket may be any duplex stream, such as a channel of an SSH tunnel.
    socket.setKeepAlive?.(true, KEEP_ALIVE_MS);
    socket.on("connect", () => (this.stage = this.options.tls === undefined ? "first answer" : "TLS handshake"));
    socket.on("error", (error) => this.lost(this.failureOf(error)));
    socket.on("close", () =>
      this.lost(
        this.connectionError(`the connection was closed by the peer${this.closingHint ? `: ${this.closingHint}` : ""}`),
      ),
    );
  }

  /** Handles a connection that the other side has ended, or on which it does not speak Kafka's protocol. */
  private lost(error: KafkaClientError): void {
    const { stage, options } = this;
    if (stage === "lost") return;
    this.stage = "lost";
    if (stage === "in use" && !this.closed) options.onLost?.();
    this.socket?.destroy();
    const early = error.retriable && stage !== "connecting" && stage !== "in use" ? stage : undefined;
    if (early === undefined || options.whyClosed === undefined || this.closed) return this.close(error);
    // Requests stay pending until the reason is known.
    options.whyClosed(early).then(
      (reason) => this.close(reason ?? error),
      () => this.close(error),
    );
  }

  /**
   * Starts connecting. `ready` resolves when versions are negotiated, and rejects with a NETWORK_EXCEPTION that names the
   * address.
   */
  static open(
    options: ConnectionOptions,
    onClosed: (reason: Error) => void = () => undefined,
  ): { connection: Connection; ready: Promise<Connection> } {
    const connection = new Connection(options, onClosed);
    return { connection, ready: connection.establish(options.connectMs ?? CONNECT_MS) };
  }

  get closed(): boolean {
    return this.closedBy !== undefined;
  }

  get address(): string {
    return formatAddress(this.options.host, this.options.port);
  }

  /** Pending requests. */
  get pending(): number {
    return this.waiting.length;
  }

  /** Whether nothing was sent or received for a while, so that the connection may have been dropped unnoticed. */
  get hasRested(): boolean {
    const isIdle = this.stage === "in use" && this.waiting.length === 0 && !this.throttleQueue.isThrottled;
    return isIdle && performance.now() - this.usedMs > RESTED_MS;
  }

  /**
   * Sends ApiVersions, to which a node responds immediately. Without a response the connection is closed, and this rejects like
   * a request.
   */
  async probe(): Promise<Connection> {
    this.usedMs = performance.now();
    await this.request(calls.apiVersions, versionsRequest, PROBE_MS).catch((error: unknown) => {
      if (this.closed) throw error;
    });
    return this;
  }

  /** Highest version that both sides support; undefined if there is none. */
  versionOf<Q, S>(call: Call<Q, S>): number | undefined {
    const range = this.ranges.get(call.key);
    if (range === undefined) return undefined;
    const version = Math.min(range.max, call.max);
    return version < Math.max(range.min, call.min) ? undefined : version;
  }

  /**
   * Sends a request and returns its response. Waits first while the node throttles the client. Rejects with UNSUPPORTED_VERSION;
   * REQUEST_TIMED_OUT, which also closes the connection, since later answers would have to wait as well;
   * THROTTLING_QUOTA_EXCEEDED if the throttling outlasts `timeoutMs`; or NETWORK_EXCEPTION.
   */
  request<Q, S>(call: Call<Q, S>, request: RequestFor<Q>, timeoutMs: number, traceparent?: string): Promise<S> {
    const version = this.versionOf(call);
    if (version === undefined) return Promise.reject(this.unsupported(call));
    return new Promise<S>((resolve, reject) => {
      const send = () =>
        this.send(call, version, request, {
          timeoutMs,
          traceparent,
          take: (reader) => {
            const response = call.read(reader, version);
            this.throttleQueue.throttle((response as { throttleTimeMs?: number }).throttleTimeMs ?? 0);
            resolve(response);
          },
          fail: reject,
        });
      this.dispatch({ send, fail: reject, timeoutMs, what: `${call.name} at ${this.address}` });
    });
  }

  /** Sends a request that has no response (acks=0); resolves when it was written to the socket. */
  requestWithoutAnswer<Q, S>(call: Call<Q, S>, request: RequestFor<Q>, traceparent?: string): Promise<void> {
    const version = this.versionOf(call);
    if (version === undefined) return Promise.reject(this.unsupported(call));
    return new Promise<void>((resolve, reject) => {
      const send = () => {
        try {
          this.write(this.encode(call, version, request, traceparent), (error) => {
            if (error) reject(this.closedBy ?? this.connectionError(reasonOf(error)));
            else resolve();
          });
        } catch (error) {
          reject(error instanceof Error ? error : new Error(String(error)));
        }
      };
      this.dispatch({ send, fail: reject, timeoutMs: Infinity, what: `${call.name} at ${this.address}` });
    });
  }

  close(reason: Error = new KafkaClientError("the client was closed", KafkaError.NETWORK_EXCEPTION)): void {
    if (this.closedBy !== undefined) return;
    this.closedBy = reason;
    this.traffic.connectionsClosed++;
    this.socket?.destroy();
    for (const waiting of this.waiting.splice(0)) {
      clearTimeout(waiting.timer);
      waiting.fail(reason);
    }
    this.throttleQueue.close(reason);
    this.login?.close(reason);
    this.failHandshake?.(reason);
    this.onClosed(reason);
  }

  /** Sends a request as soon as the client is neither throttled nor reauthenticating. */
  private dispatch(request: Parameters<ThrottleQueue["add"]>[0]): void {
    const { login } = this;
    const send = login === undefined ? request.send : () => login.pass(request, this.waiting.length);
    if (!this.throttleQueue.isThrottled) send();
    else this.throttleQueue.add({ ...request, send });
  }

  private async establish(connectMs: number): Promise<Connection> {
    const timer = setTimeout(
      () => this.close(this.connectionError(`no response within ${connectMs} ms`)),
      timerMs(connectMs),
    );
    try {
      const { tls, hooks } = this.options;
      if (hooks?.openSocket !== undefined) await this.openCustom(hooks.openSocket);
      else if (tls !== undefined) await this.encrypt(tls);
      await this.negotiate(connectMs);
      this.stage = this.login === undefined ? "first request" : "in use";
      await this.login?.begin();
      return this;
    } catch (error) {
      this.close(error instanceof Error ? error : new Error(String(error)));
      throw error;
    } finally {
      clearTimeout(timer);
    }
  }

  private openCustom(openSocket: NonNullable<ConnectionHooks["openSocket"]>): Promise<void> {
    const { host, port, onread } = this.socketOptions();
    return new Promise((resolve, reject) => {
      this.failHandshake = reject;
      const socket = openSocket({ host, port, onread }, resolve);
      this.use(socket);
      socket.setNoDelay?.(true);
      socket.on("data", (chunk: Buffer) => feed(onread, chunk));
    });
  }

  private async encrypt(tls: TlsConnector): Promise<void> {
    const open = await tls.prepare();
    if (this.closedBy !== undefined) throw this.closedBy;
    const socket: TLSSocket = open(this.socketOptions());
    this.use(socket);
    await new Promise<void>((resolve, reject) => {
      this.failHandshake = reject;
      socket.once("secureConnect", resolve);
    });
    tls.verify(socket, this.address);
    this.certificate = certificateOf(socket);
    this.stage = "in use";
  }

  /** Converts a failed reauthentication to a retriable error, unless the node has rejected the credentials. */
  private reauthenticationError(error: unknown): Error {
    if (isClientError(error, KafkaError.SASL_AUTHENTICATION_FAILED)) return error;
    return this.connectionError(`reauthentication failed: ${messageOf(error)}`, error);
  }

  private authenticate(): Promise<number> {
    const { host, port, hooks, sasl, tls, connectMs: timeoutMs = CONNECT_MS } = this.options;
    const { address } = this;
    const exchange: Exchange = {
      address,
      encrypted: tls !== undefined,
      onClosingHint: (hint) => (this.closingHint = hint),
      ask: (call, request) =>
        new Promise((resolve, reject) => {
          const version = this.versionOf(call);
          if (version === undefined) return reject(this.unsupported(call));
          const take = (reader: Reader): void => resolve(call.read(reader, version));
          const send = (): void => this.send(call, version, request, { timeoutMs, take, fail: reject });
          if (!this.throttleQueue.isThrottled) send();
          else
            this.throttleQueue.add({ send, fail: reject, timeoutMs: Infinity, what: `authentication at ${address}` });
        }),
    };
    return hooks?.sasl ? authenticateCustom(hooks.sasl, { host, port }, exchange) : authenticate(sasl!, exchange);
  }

  private async negotiate(timeoutMs: number): Promise<void> {
    let version = calls.apiVersions.max;
    for (;;) {
      const response = await this.askVersions(version, timeoutMs);
      for (const { apiKey, minVersion, maxVersion } of response.apiKeys) {
        this.ranges.set(apiKey, { min: minVersion, max: maxVersion });
      }
      if (response.errorCode === 0) {
        this.apiVersions = response;
        return;
      }
      // A node that does not know our version answers in version 0, with the versions of this API that it supports.
      if (response.errorCode !== KafkaError.UNSUPPORTED_VERSION || version === 0) {
        throw this.connectionError(`the node rejected ApiVersions with error ${response.errorCode}`);
      }
      version = Math.min(this.versionOf(calls.apiVersions) ?? 0, version - 1);
    }
  }

  private askVersions(version: number, timeoutMs: number): Promise<ApiVersionsResponse> {
    return new Promise((resolve, reject) => {
      this.send(calls.apiVersions, version, versionsRequest, {
        timeoutMs,
        take: (reader) => {
          const at = reader.offset;
          const errorCode = reader.int16();
          reader.offset = at;
          const inVersion = errorCode === KafkaError.UNSUPPORTED_VERSION ? 0 : version;
          resolve(calls.apiVersions.read(reader, inVersion));
        },
        fail: reject,
      });
    });
  }

  private send<Q, S>(
    call: Call<Q, S>,
    version: number,
    request: RequestFor<Q>,
    handlers: {
      timeoutMs: number;
      traceparent?: string | undefined;
      take(reader: Reader): void;
      fail(error: Error): void;
    },
  ): void {
    if (this.closedBy !== undefined) return handlers.fail(this.closedBy);
    const { traceparent, take, fail } = handlers;
    const limitMs = WAITING_API_KEYS.includes(call.key) ? undefined : this.options.hooks?.requestMsMax;
    const timeoutMs = Math.min(handlers.timeoutMs, limitMs ?? Infinity);
    let chunks: Uint8Array[];
    const correlationId = this.nextCorrelationId;
    try {
      chunks = this.encode(call, version, request, traceparent);
    } catch (error) {
      return fail(error instanceof Error ? error : new Error(String(error)));
    }
    const sentMs = performance.now();
    const dueMs = sentMs + timeoutMs;
    const expire = (): void => {
      this.completed(waiting, undefined);
      const what = `${call.name}: no response from ${this.address} within ${timeoutMs} ms`;
      this.close(new KafkaClientError(what, KafkaError.REQUEST_TIMED_OUT));
    };
    const timer = setTimeout(() => {
      // After a blocked event loop, timers run before the socket is read, where the response may be waiting.
      if (performance.now() - dueMs < BLOCKED_MS) expire();
      else waiting.timer = setTimeout(expire, BLOCKED_MS);
    }, timerMs(timeoutMs));
    const { key: apiKey, name: apiName, memoryFor } = call;
    const waiting: PendingRequest = { correlationId, apiKey, apiName, sentMs, version, timer, memoryFor, take, fail };
    this.waiting.push(waiting);
    this.write(chunks);
  }

  private encode<Q, S>(
    call: Call<Q, S>,
    version: number,
    request: RequestFor<Q>,
    traceparent: string | undefined,
  ): Uint8Array[] {
    const message = messageFor(request, version);
    const writer = new Writer();
    writeRequestHeader(writer, {
      apiKey: call.key,
      apiVersion: version,
      correlationId: this.nextCorrelationId,
      clientId: this.options.clientId,
      ...(traceparent === undefined ? undefined : { unknownTags: [traceTag(traceparent)] }),
    });
    call.write(writer, message, version);
    this.nextCorrelationId = (this.nextCorrelationId + 1) & 0x7fff_ffff;
    return framed(writer.chunks());
  }

  private write(chunks: readonly Uint8Array[], written?: (error?: Error | null) => void): void {
    const socket = this.socket!;
    this.traffic.requests++;
    this.usedMs = performance.now();
    for (const { length } of chunks) this.traffic.bytesOut += length;
    const last = chunks.length - 1;
    if (last > 0) socket.cork();
    chunks.forEach((chunk, index) => socket.write(chunk, index === last ? written : undefined));
    if (last > 0) socket.uncork();
  }

  private onFrame(frame: Uint8Array): void {
    const waiting = this.waiting.shift();
    if (waiting === undefined) return this.close(this.connectionError("received a response without a request"));
    clearTimeout(waiting.timer);
    this.traffic.responses++;
    this.usedMs = performance.now();
    if (this.stage === "first request") this.stage = "in use";
    this.closingHint = undefined;
    try {
      const reader = new Reader(frame, 0, ANSWER_BUDGET);
      const { correlationId } = readResponseHeader(reader, waiting.apiKey, waiting.version);
      if (correlationId !== waiting.correlationId) {
        throw new Error(`received response ${correlationId} instead of ${waiting.correlationId}`);
      }
      waiting.take(reader);
      this.completed(waiting, frame.length);
      if (this.waiting.length === 0) this.login?.allAnswered();
    } catch (error) {
      const failure = this.connectionError(messageOf(error), error);
      waiting.fail(failure);
      this.close(failure);
    }
  }

  private completed(
    { apiKey, apiName, version, correlationId, sentMs }: PendingRequest,
    responseBytes: number | undefined,
  ): void {
    this.options.hooks?.onRequest?.({
      address: this.address,
      apiKey,
      apiName,
      apiVersion: version,
      correlationId,
      durationMs: performance.now() - sentMs,
      responseBytes,
    });
  }

  private unsupported<Q, S>(call: Call<Q, S>): KafkaClientError {
    const range = this.ranges.get(call.key);
    const theirs = range === undefined ? "does not support it" : `supports versions ${range.min} to ${range.max}`;
    const what = `${call.name}: ${this.address} ${theirs}, this client ${call.min} to ${call.max}`;
    return new KafkaClientError(what, KafkaError.UNSUPPORTED_VERSION);
  }

  private failureOf(error: Error): KafkaClientError {
    const { tls } = this.options;
    const refusal = tls && refusedHandshake(this.address, error, tls.hasCertificate);
    return refusal ?? this.connectionError(reasonOf(error), error);
  }

  private connectionError(why: string, cause?: unknown): KafkaClientError {
    const what = this.apiVersions === undefined ? "cannot reach" : "lost";
    return new KafkaClientError(`${what} ${this.address}: ${why}`, KafkaError.NETWORK_EXCEPTION, { cause });
  }
}

/** Passes received bytes to `onread`, as a socket with that option would. */
function feed({ buffer, callback }: OnReadOpts, chunk: Buffer): void {
  for (let at = 0; at < chunk.length;) {
    const space = typeof buffer === "function" ? buffer() : buffer;
    const bytes = chunk.copy(space, 0, at);
    if (!callback(bytes, space)) return;
    at += bytes;
  }
}

function versionsRequest(version: number): { clientSoftwareName?: string; clientSoftwareVersion?: string } {
  return version >= 3 ? { clientSoftwareName: SOFTWARE_NAME, clientSoftwareVersion: MOLDAU_VERSION } : {};
}

const reasons: Readonly<Record<string, string>> = {
  ECONNREFUSED: "connection refused",
  ECONNRESET: "connection reset",
  EPIPE: "the connection was closed by the peer",
  ETIMEDOUT: "timed out",
  EHOSTUNREACH: "no route to host",
  ENETUNREACH: "network unreachable",
  ENOTFOUND: "no such host",
  EAI_AGAIN: "the name cannot be resolved at the moment",
};

function reasonOf(error: NodeJS.ErrnoException): string {
  const code = error.code ?? (error instanceof AggregateError ? codeOf(error.errors[0]) : undefined);
  return (code !== undefined ? reasons[code] : undefined) ?? error.message;
}

function codeOf(error: unknown): string | undefined {
  return error instanceof Error && "code" in error ? String(error.code) : undefined;
}

function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
