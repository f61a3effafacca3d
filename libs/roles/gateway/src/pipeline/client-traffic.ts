// Finds producers and consumers from their requests. A request costs one map lookup and a few additions for each
// topic, because its connection remembers the client's entry. There is no timer: rates use the requests' start times.
import type { ClientFlow } from "@moldau/host";
import { shortened } from "../clients/shortened";

type Direction = ClientFlow["direction"];

export const FLOWS_MAX = 10_000;
const WINDOW_MS = 10_000;
/** How long an idle flow is kept. A producer may write rarely, but a consumer fetches all the time. */
const KEEP_MS = { produce: 3_600_000, fetch: WINDOW_MS };
/** When the table is full, idle producers make room sooner. */
const CROWDED_KEEP_MS = 60_000;

/**
 * The traffic of one client with one topic in one direction, counted in the current window and the one before it. Times are
 * whole seconds, which V8 stores in the object itself.
 */
class Flow {
  amount = 0;
  errors = 0;
  earlierAmount = 0;
  earlierErrors = 0;
  earlierMs = 0;
  errorCode = 0;
  lastSecond = 0;
  startSecond = 0;

  constructor(nowMs: number) {
    this.startSecond = this.lastSecond = secondOf(nowMs);
  }

  get startMs(): number {
    return 1000 * this.startSecond;
  }

  advance(nowMs: number): void {
    const windows = Math.floor((nowMs - this.startMs) / WINDOW_MS);
    if (windows < 1) return;
    this.earlierAmount = windows === 1 ? this.amount : 0;
    this.earlierErrors = windows === 1 ? this.errors : 0;
    this.earlierMs = WINDOW_MS;
    this.amount = this.errors = 0;
    this.startSecond += secondOf(windows * WINDOW_MS);
  }
}

interface Client extends Record<Direction, Map<string, Flow>> {
  readonly principal: string;
  readonly clientId: string;
}

/** What a connection remembers. A connection keeps its principal, but each request may have another client id. */
export interface TrafficEntry extends Record<Direction, Map<string, Flow>> {
  readonly clientId: string | null;
}

interface Request {
  readonly clientId: string | null;
  readonly requester: { readonly principal: string };
  readonly client: { traffic?: TrafficEntry };
  readonly startedMs: number;
}

export class ClientTraffic {
  private readonly clients = new Map<string, Client>();
  private size = 0;
  private sweptMs = -Infinity;
  private overflowedMs = -Infinity;

  /**
   * Adds to the flow of a client and topic. `amount` is the records that were produced, or the bytes that were fetched. The
   * topic must exist.
   */
  count(call: Request, direction: Direction, topic: string, amount: number, errorCode: number): void {
    const entry = call.client.traffic;
    const flows = entry?.clientId === call.clientId ? entry : undefined;
    const known = (direction === "produce" ? flows?.produce : flows?.fetch)?.get(topic);
    const flow = known ?? this.findFlow(call, direction, topic);
    if (flow === undefined) return;
    const second = secondOf(call.startedMs);
    if (second > flow.lastSecond) {
      flow.lastSecond = second;
      flow.advance(call.startedMs);
    }
    flow.errorCode = errorCode;
    if (errorCode === 0) flow.amount += amount;
    else flow.errors++;
  }

  /** Whether a client was recently left out, because the table was full. */
  isOverflowing(nowMs: number): boolean {
    return nowMs - this.overflowedMs < CROWDED_KEEP_MS;
  }

  flows(nowMs: number): ClientFlow[] {
    this.sweep(nowMs, Infinity);
    return [...this.clients.values()].flatMap((client) =>
      (["produce", "fetch"] as const).flatMap((direction) =>
        Array.from(client[direction], ([topic, flow]) => {
          flow.advance(nowMs);
          const seconds = Math.max(1, (flow.earlierMs + nowMs - flow.startMs) / 1000);
          return {
            direction,
            principal: client.principal,
            clientId: client.clientId,
            topic,
            rate: (flow.earlierAmount + flow.amount) / seconds,
            errors: flow.earlierErrors + flow.errors,
            errorCode: flow.errorCode,
          };
        }),
      ),
    );
  }

  private findFlow(call: Request, direction: Direction, topic: string): Flow | undefined {
    const { startedMs: nowMs, requester } = call;
    if (this.size >= FLOWS_MAX && nowMs - this.sweptMs >= WINDOW_MS) {
      this.sweptMs = nowMs;
      this.sweep(nowMs, CROWDED_KEEP_MS);
    }
    const clientId = shortened(call.clientId ?? "");
    const key = `${requester.principal}\0${clientId}`;
    let client = this.clients.get(key);
    let flow = client?.[direction].get(topic);
    if (flow === undefined && this.size >= FLOWS_MAX) {
      this.overflowedMs = nowMs;
      return undefined;
    }
    client ??= { principal: requester.principal, clientId, produce: new Map(), fetch: new Map() };
    this.clients.set(key, client);
    call.client.traffic = { clientId: call.clientId, produce: client.produce, fetch: client.fetch };
    if (flow !== undefined) return flow;
    this.size++;
    flow = new Flow(nowMs);
    client[direction].set(topic, flow);
    return flow;
  }

  private sweep(nowMs: number, idleMsMax: number): void {
    for (const [key, client] of this.clients) {
      for (const direction of ["produce", "fetch"] as const) {
        for (const [topic, { lastSecond }] of client[direction]) {
          if (nowMs - 1000 * lastSecond <= Math.min(idleMsMax, KEEP_MS[direction])) continue;
          client[direction].delete(topic);
          this.size--;
        }
      }
      if (client.produce.size + client.fetch.size === 0) this.clients.delete(key);
    }
  }
}

function secondOf(ms: number): number {
  return (ms / 1000) | 0;
}
