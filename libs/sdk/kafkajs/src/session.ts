import {
  type ClientEvent,
  type ClientParts,
  type CompletedRequest,
  createClientParts,
  type OffsetToCommit,
} from "@moldau/client";
import { type Connectable, type KafkaConfig, KafkaJSConnectionError, type Logger, type RetryOptions } from "./api";
import { ensure, isString } from "./arguments";
import { type ClientKind, Instrumentation } from "./instrumentation";
import { DURATION_MS_MAX, RetryPolicy } from "./retry-policy";
import { saslOf, socketOpenerOf } from "./security";
import { asError, translateError } from "./translate-error";

/** What the clients of one `Kafka` share. */
export interface KafkaContext {
  readonly config: KafkaConfig;
  readonly logger: Logger;
  /** Running consumers learn here of the offsets that a transaction commits for them. */
  readonly offsetListeners: Set<(groupId: string, offsets: readonly OffsetToCommit[]) => void>;
}

const CONNECT_MS = 10_000;
const REQUEST_MS = 30_000;
/** The first retries are routine, for example after a leader has moved. */
const QUIET_ATTEMPTS = 4;
const OUTAGE_INTERVAL_MS = 2_000;

/** The connections, events and logger of one producer, consumer or admin client. It can be used again after `disconnect`. */
export class Session {
  readonly logger: Logger;
  readonly events: Instrumentation;
  readonly retry: RetryPolicy;
  /** Undefined while disconnected. */
  parts: ClientParts | undefined;
  private opening: Promise<ClientParts> | undefined;
  private readonly clientId: string;

  constructor(
    kind: ClientKind,
    readonly context: KafkaContext,
    retry: RetryOptions | undefined,
  ) {
    this.logger = context.logger.namespace(kind);
    this.events = new Instrumentation(kind, this.logger);
    this.retry = new RetryPolicy({ ...context.config.retry, ...retry });
    this.clientId = String(context.config.clientId ?? "kafkajs");
  }

  /**
   * Returns the methods that all kafkajs clients share. The methods do not use `this`, because programs destructure clients,
   * and instrumentations replace their methods.
   */
  facade<Names>(): Connectable<Names> {
    return {
      events: this.events.names as Names,
      on: this.events.on.bind(this.events) as Connectable<Names>["on"],
      logger: () => this.logger,
      connect: async () => {
        await this.verify();
        this.events.emit("CONNECT");
      },
      disconnect: () => this.disconnect(),
    };
  }

  /** Rejects unless a broker can be reached and accepts the credentials. */
  async verify(): Promise<void> {
    await this.use(({ admin }) => admin.describeCluster());
  }

  async disconnect(): Promise<void> {
    const { opening } = this;
    this.opening = this.parts = undefined;
    await (await opening?.catch(() => undefined))?.close();
    this.events.emit("DISCONNECT");
  }

  /** Runs `work` with the session's connections, and translates its errors. */
  async use<T>(work: (parts: ClientParts) => Promise<T>): Promise<T> {
    const opening = (this.opening ??= this.open());
    const parts = await opening.catch((error: unknown) => {
      if (this.opening === opening) this.opening = undefined;
      return this.rethrow(error);
    });
    if (this.opening === opening) this.parts = parts;
    return work(parts).catch(this.rethrow);
  }

  translate(error: unknown): Error {
    return translateError(error, this.retry, this.context.config.sasl?.mechanism);
  }

  readonly rethrow = (error: unknown): never => {
    throw this.translate(error);
  };

  /** Creates connections with the session's options, which the caller must close. */
  async open(): Promise<ClientParts> {
    const { config } = this.context;
    const { builtIn, custom } = saslOf(config, this.logger);
    const requestMsMax = Math.min(Math.ceil(config.requestTimeout || REQUEST_MS), DURATION_MS_MAX);
    let reportedMs = -Infinity;
    const onEvent = (event: ClientEvent): void => {
      if (event.type !== "retry") return this.logger.debug(event.type, event);
      const isOutage = event.attempt > QUIET_ATTEMPTS && performance.now() - reportedMs > OUTAGE_INTERVAL_MS;
      this.logger[isOutage ? "warn" : "debug"](`Retrying: ${event.error.message}`, { retryCount: event.attempt });
      if (!isOutage) return;
      reportedMs = performance.now();
      this.brokers()
        .then((brokers) => parts.setBootstrap(brokers))
        .catch((error: Error) => this.logger.warn(error.message));
    };
    const parts = createClientParts(
      {
        bootstrap: await this.brokers(),
        clientId: this.clientId,
        timeoutMs: requestMsMax + this.retry.totalMs,
        sasl: builtIn,
        onEvent,
      },
      {
        openSocket: await socketOpenerOf(config),
        sasl: custom,
        connectMs:
          (config.connectionTimeout || CONNECT_MS) + (config.sasl ? config.authenticationTimeout || CONNECT_MS : 0),
        requestMsMax,
        // The client's delays are shorter, so the number of retries alone would not outlast the same outage.
        mayRetry: ({ retries, elapsedMs }) => retries < this.retry.retries || elapsedMs < this.retry.totalMs,
        onRequest: (request) => this.emitRequest(request),
      },
    );
    return parts;
  }

  private async brokers(): Promise<string[]> {
    let { brokers } = this.context.config;
    try {
      if (typeof brokers === "function") brokers = await brokers();
    } catch (error) {
      throw new KafkaJSConnectionError(`The function in the option brokers failed: ${asError(error).message}`);
    }
    ensure(
      Array.isArray(brokers) && brokers.length > 0 && brokers.every(isString),
      'The option brokers must be a list of addresses, such as ["localhost:9092"]',
    );
    return brokers;
  }

  private emitRequest({
    address,
    durationMs,
    responseBytes,
    apiKey,
    apiName,
    apiVersion,
    correlationId,
  }: CompletedRequest): void {
    if (responseBytes !== undefined && !this.events.isObserved("REQUEST")) return;
    const duration = Math.round(durationMs);
    const sentAt = Date.now() - duration;
    const request = {
      broker: address,
      clientId: this.clientId,
      apiKey,
      apiName,
      apiVersion,
      correlationId,
      createdAt: sentAt,
      sentAt,
      pendingDuration: 0,
    };
    if (responseBytes === undefined) this.events.emit("REQUEST_TIMEOUT", request);
    else this.events.emit("REQUEST", { duration, size: responseBytes, ...request });
  }
}
