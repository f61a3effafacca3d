import { setTimeout as delay } from "node:timers/promises";
import { KafkaError, type Piece, timerMs } from "@moldau/base";
import {
  type Connection,
  createKafkaServer,
  type FrameHandler,
  type KafkaServer,
  type KafkaServerOptions,
} from "@moldau/net";
import {
  ApiKey,
  apis,
  type FetchRequest,
  type ProduceRequest,
  ProtocolError,
  Reader,
  readRequestHeader,
  type RequestHeader,
  Writer,
  writeResponseHeader,
} from "@moldau/protocol";
import { OWN_CLIENT_ID } from "../control";
import { errorResponse } from "./error-responses";
import { type FaultRule, HitCounter } from "./fault-rule";

interface ActiveRule extends FaultRule {
  readonly counter: HitCounter;
  readonly cleared: AbortController;
}

interface ConnectionState {
  clientId: string | null;
  /** Resolves when the last delayed request has been passed to the gateway. */
  delayed?: Promise<unknown> | undefined;
}

interface Request {
  readonly header: RequestHeader;
  readonly body: Reader;
}

/** The Kafka servers of one process's gateways, with faults between their connections and their handlers. */
export class FaultyServers {
  readonly #states = new WeakMap<object, ConnectionState>();
  #servers: Pick<KafkaServer<unknown>, "connections">[] = [];
  #rules: ActiveRule[] = [];

  create<D>(options: KafkaServerOptions<D>): KafkaServer<D> {
    const server = createKafkaServer({ ...options, handle: this.#withFaults(options.handle) });
    this.#servers.push(server);
    return server;
  }

  forgetServers(): void {
    this.#servers = [];
  }

  setRules(rules: readonly FaultRule[]): void {
    const before = new Map(this.#rules.map((rule) => [rule.id, rule]));
    this.#rules = rules.map(
      (rule) => before.get(rule.id) ?? { ...rule, counter: new HitCounter(rule), cleared: new AbortController() },
    );
    for (const rule of before.values()) if (!this.#rules.includes(rule)) rule.cleared.abort();
  }

  cutConnections(clientId: string | undefined): number {
    const chosen = this.#servers
      .flatMap(({ connections }) => [...connections])
      .filter((connection) => !connection.closed && isSelected(this.#states.get(connection)?.clientId, clientId));
    for (const connection of chosen) connection.close("cut by the testkit");
    return chosen.length;
  }

  #withFaults<D>(handle: FrameHandler<D>): FrameHandler<D> {
    return (frame, connection, memory) => {
      const pass = (): Promise<Piece[] | null> => handle(frame, connection, memory);
      let state = this.#states.get(connection);
      if (state !== undefined && state.delayed === undefined && this.#rules.length === 0) return pass();
      const request = parse(frame);
      if (request === undefined) return pass();
      if (state === undefined) this.#states.set(connection, (state = { clientId: request.header.clientId }));
      return this.#apply(request, connection, state, pass);
    };
  }

  #apply(request: Request, connection: Connection, state: ConnectionState, pass: () => Promise<Piece[] | null>) {
    const { apiKey, clientId } = request.header;
    const rules = this.#rules.filter(
      (rule) => ApiKey[rule.api] === apiKey && isSelected(clientId, rule.clientId) && !rule.counter.isExhausted,
    );
    const delaying = rules.find(({ effect, counter }) => effect.kind === "delay" && counter.take());
    const respond = () => failOrPass(request, rules, pass);
    if (delaying === undefined && state.delayed === undefined) return respond();
    // Produce requests run concurrently, and a later batch must not overtake a delayed one.
    const turn = Promise.all([state.delayed, delaying && pause(delaying, connection.signal)]);
    state.delayed = turn;
    return turn.then(() => {
      if (state.delayed === turn) state.delayed = undefined;
      if (connection.closed) throw new Error("the client disconnected while the testkit delayed its request");
      return respond();
    });
  }
}

function isSelected(clientId: string | null | undefined, wanted: string | undefined): boolean {
  return wanted === undefined ? clientId?.startsWith(OWN_CLIENT_ID) !== true : clientId === wanted;
}

/** Undefined for a frame without a valid header, such as a SASL message after version 0 of the handshake. */
function parse(frame: Uint8Array): Request | undefined {
  const body = new Reader(frame);
  try {
    return { header: readRequestHeader(body), body };
  } catch (error) {
    if (error instanceof ProtocolError) return undefined;
    throw error;
  }
}

async function pause({ effect, cleared }: ActiveRule, disconnected: AbortSignal): Promise<void> {
  if (effect.kind !== "delay") return;
  const signal = AbortSignal.any([cleared.signal, disconnected]);
  await delay(timerMs(effect.delayMs), undefined, { signal }).catch(() => undefined);
}

async function failOrPass(
  { header, body }: Request,
  rules: readonly ActiveRule[],
  pass: () => Promise<Piece[] | null>,
): Promise<Piece[] | null> {
  const failing = rules.filter(({ effect }) => effect.kind === "fail");
  if (failing.length === 0) return pass();
  const message = apis.get(header.apiKey)!.readRequest(body, header.apiVersion);
  // An incremental fetch omits its partitions. The client first has to send a full one, whose partitions can fail.
  if (header.apiKey === ApiKey.Fetch && (message as FetchRequest).sessionEpoch > 0) {
    return encode(header, { errorCode: KafkaError.FETCH_SESSION_ID_NOT_FOUND });
  }
  const rule = failing.find(({ counter }) => counter.take());
  if (rule?.effect.kind !== "fail") return pass();
  const response = encode(header, errorResponse(rule.api, message, rule.effect.errorCode, header.apiVersion));
  if (rule.effect.applied) await pass();
  // Source: KafkaApis.handleProduceRequest, which closes the connection because there is no response for the error.
  if (header.apiKey === ApiKey.Produce && (message as ProduceRequest).acks === 0) {
    throw new Error("the testkit failed a request with acks=0");
  }
  return response;
}

function encode({ apiKey, apiVersion, correlationId }: RequestHeader, response: object): Piece[] {
  const writer = new Writer();
  writeResponseHeader(writer, apiKey, apiVersion, { correlationId });
  apis.get(apiKey)!.writeResponse(writer, response, apiVersion);
  return writer.chunks();
}
