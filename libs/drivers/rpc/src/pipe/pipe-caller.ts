// A pipe is one long-lived gRPC stream that carries all unary calls to one service of a peer. Requests and replies are frames,
// matched by a correlation id. pipe-responder.ts is the other end.
// Both directions have flow control. The peer's HELLO frame states a window: how many bytes of requests of one method may be
// unanswered. Further calls wait in that method's queue. The peer in turn sends replies only while it has credit, which this
// end returns in CREDIT frames.
// Large record data may travel beside its frame, as parcels on a separate connection (the bulk lane). A reply is complete when
// its frame and its parcels have arrived.
import { backoffMs, InFlightMap, offAbort, onAbort, timerMs } from "@moldau/base";
import { codecs, FrameKind, type Frame, type Outgoing } from "@moldau/contracts";
import type { ReceivedParcel } from "@moldau/net";
import { REFUSED } from "@moldau/node-access";
import { BULK_BYTES_MIN, pack, type Packed, unpack } from "../bulk/packing";
import { CONTROLLER_PING_TICKS, silentTicksOf, TICK_MS } from "../connections/liveness";
import type { Received } from "../connections/receive-activity";
import type { Method } from "../method";
import { HEAD_BYTES, LARGE_BYTES } from "./message-assembler";
import {
  claimParcels,
  controlFrame,
  FRAME_BYTES_MAX,
  frameCost,
  headOf,
  NO_PARCELS,
  PIPE_WINDOW_BYTES,
  type PipeTransport,
  receivedCost,
} from "./pipe";
import { MessageTooLong, PeerUnavailable, RemoteError, type CallContext, type PeerState } from "../service";

/** The transport calls these. */
export interface PipeEvents {
  /** The longest frame that the peer accepts. Called before the first frame, if known. */
  frameLimit(frameBytesMax: number): void;
  receive(frame: Uint8Array): void;
  closed(reason: string): void;
}

export interface PipeCallerOptions {
  /** The peer's name for error messages: "Broker at 10.0.0.7:9192". */
  peer: string;
  /** Opens the stream; calls the functions of `events` later, never synchronously. */
  open(events: PipeEvents): PipeTransport;
  /** How long the peer's HELLO may take. */
  connectTimeoutMs?: number;
  /** Bytes of replies that the peer may send before it gets CREDIT. */
  windowBytes?: number;
  /** Bytes of requests that may wait for the connection or for the peer's window; further calls are rejected. */
  queueBytesMax?: number;
  /** Ticks between the pings of the server. Default: those of a controller. */
  pingTicks?: number;
  /** Ticks of silence after which calls fail, new ones too until the peer sends something. Default: never. */
  failAfterTicks?: number;
  /** The peer's state has changed. Called in the middle of calls and frames, so it must not throw. */
  onState?(state: PeerState): void;
  /** The peer does not serve a call to this process's certificate. */
  onRefused?(reason: string): void;
}

interface Call {
  id: number;
  flow: Flow;
  method: Method;
  /** The request's frame while it is queued; undefined once it is sent. */
  frame: Packed | undefined;
  /** The bytes that the request counts against its method's window. */
  cost: number;
  resolve(reply: unknown): void;
  reject(error: Error): void;
  settled: boolean;
  context: CallContext;
  timer: NodeJS.Timeout | undefined;
  /** Takes the place of `timer` for a long deadline. Unit: ms of `performance.now`. */
  expiresMs: number;
  signal: AbortSignal | undefined;
  onAbort: (() => void) | undefined;
}

/** The calls of one method: in order, with their own window. */
interface Flow {
  queue: Call[];
  unansweredBytes: number;
}

type State =
  | { at: "down" }
  /** Waits before the next attempt. */
  | { at: "pausing"; timer: NodeJS.Timeout }
  | { at: "connecting"; transport: PipeTransport; timer: NodeJS.Timeout }
  /** `silent`: the calls in progress have failed, and new ones fail at once until something arrives. */
  | { at: "open"; transport: PipeTransport; silent: boolean }
  | { at: "closed" };

const BACKOFF = { firstMs: 20, maxMs: 1000 };
/** Deadlines from this length on are checked at each tick, which is exact enough and saves a timer for each call. */
const LONG_DEADLINE_MS = 40 * TICK_MS;

/**
 * The calling end of a pipe. Opens its stream with the first call, and again with the first call after it broke. Transitions:
 * - down -> connecting (a call) -> open (HELLO) -> down (stream broke)
 * - connecting -> pausing (refused, or timed out) -> connecting (after the pause, if calls wait) | down
 * - open -> silent (nothing arrived for too long) -> open (a frame arrived) | down
 * - any -> closed
 */
export class PipeCaller {
  private state: State = { at: "down" };
  private readonly flows = new Map<string, Flow>();
  /** Calls that were sent and not answered. Those that have ended early stay until the response frees their part of the window. */
  private readonly sent = new InFlightMap<number, Call>();
  private queuedBytes = 0;
  private nextId = 1;
  private peerWindowBytes = 0;
  private peerFrameBytesMax = FRAME_BYTES_MAX;
  /** The bytes of replies that were received, and not yet returned to the peer as credit. */
  private takenBytes = 0;
  private retries = 0;
  /** Ticks since something arrived, and since something was sent. */
  private ticksSinceHeard = 0;
  private ticksSinceSent = 0;
  private peerState: PeerState | undefined;
  private readonly windowBytes: number;
  private readonly queueBytesMax: number;

  constructor(private readonly options: PipeCallerOptions) {
    this.windowBytes = options.windowBytes ?? PIPE_WINDOW_BYTES;
    this.queueBytesMax = options.queueBytesMax ?? 2 * PIPE_WINDOW_BYTES;
  }

  /**
   * Rejects with PeerUnavailable (transport, deadline), RemoteError (the implementation threw), MessageTooLong, or the signal's
   * reason.
   */
  call(method: Method, request: unknown, context: CallContext): Promise<unknown> {
    if (this.state.at === "closed") return Promise.reject(this.unavailable("the connection was closed", false));
    if (this.state.at === "open" && this.state.silent) return Promise.reject(this.unavailable(this.silence(), false));
    const signal = context.signal;
    if (signal?.aborted) return Promise.reject(abortReason(signal));
    const id = this.takeId();
    const deadlineMs = timerMs(Math.ceil(context.deadlineMs));
    const head = headOf(FrameKind.FRAME_KIND_REQUEST, id, method.key, deadlineMs, context.traceparent);
    const lane = this.state.at === "open" ? this.state.transport.bulk?.lane : undefined;
    if (lane?.isOpen) {
      head.bulkLane = lane.number;
      head.passesOn = passesOn(context);
    }
    let frame: Packed;
    try {
      frame = pack(head, method.request, request, lane);
    } catch (error) {
      return Promise.reject(error instanceof Error ? error : new Error(String(error)));
    }
    return new Promise((resolve, reject) => {
      const flow = this.flow(method.key);
      const cost = frameCost(frame);
      const call: Call = {
        id,
        flow,
        method,
        frame,
        cost,
        resolve,
        reject,
        settled: false,
        context,
        timer: undefined,
        expiresMs: Infinity,
        signal,
        onAbort: undefined,
      };
      if (this.state.at === "open" && flow.queue.length === 0 && flow.unansweredBytes < this.peerWindowBytes) {
        this.send(this.state.transport, call);
        if (call.settled) return;
      } else {
        if (this.queuedBytes > 0 && this.queuedBytes + cost > this.queueBytesMax) {
          reject(this.unavailable(`${this.queuedBytes} bytes of calls are already queued`, false));
          return;
        }
        this.queuedBytes += cost;
        flow.queue.push(call);
        if (this.state.at === "down") this.connect();
      }
      if (deadlineMs >= LONG_DEADLINE_MS && call.frame === undefined) call.expiresMs = performance.now() + deadlineMs;
      else if (deadlineMs > 0) call.timer = setTimeout(() => this.expire(call), deadlineMs);
      if (signal !== undefined) {
        call.onAbort = () => this.giveUp(call, abortReason(signal));
        onAbort(signal, call.onAbort);
      }
    });
  }

  /**
   * Call every TICK_MS: detects a silent peer. `arrived`: what the connection has received since the last call; part of a long
   * response is a sign of life too. The caller sends pings in two cases: the server's pings wait behind a long response, so that the
   * server hears no response to them; or they do not arrive, as behind an HTTP/2 proxy.
   */
  tick(arrived: Received = "nothing"): void {
    const { state } = this;
    if (state.at === "connecting" && arrived === "data") state.timer.refresh();
    if (state.at !== "open") return;
    if (arrived !== "nothing") this.heard();
    if (this.sent.size > 0) {
      const nowMs = performance.now();
      for (const call of this.sent.values()) if (!call.settled && nowMs >= call.expiresMs) this.expire(call);
    }
    this.ticksSinceHeard++;
    this.ticksSinceSent++;
    const { pingTicks = CONTROLLER_PING_TICKS } = this.options;
    const overdueTicks = this.ticksSinceHeard - silentTicksOf(pingTicks);
    const isPingDueDuringResponse = arrived === "data" && this.ticksSinceSent >= pingTicks;
    const isPingDueAfterSilence = overdueTicks >= 0 && overdueTicks % pingTicks === 0;
    if (isPingDueDuringResponse || isPingDueAfterSilence) this.sendFrame(state.transport, pingFrame);
    if (overdueTicks >= 0) this.reportState("silent");
    if (this.ticksSinceHeard < (this.options.failAfterTicks ?? Infinity) || state.silent) return;
    state.silent = true;
    for (const call of this.sent.values()) this.giveUp(call, this.unavailable(this.silence(), true));
    for (const flow of this.flows.values()) {
      for (const call of [...flow.queue]) this.giveUp(call, this.unavailable(this.silence(), false));
    }
  }

  /** Closes the pipe for good. */
  close(reason = "the connection was closed"): void {
    const state = this.state;
    if (state.at === "closed") return;
    this.state = { at: "closed" };
    if (state.at === "pausing" || state.at === "connecting") clearTimeout(state.timer);
    if (state.at === "connecting" || state.at === "open") state.transport.close();
    this.reportState("gone");
    this.rejectAll(reason);
    if ("transport" in state) state.transport.bulk?.close();
  }

  private connect(): void {
    const transport: PipeTransport = this.options.open({
      frameLimit: (frameBytesMax) => (this.peerFrameBytesMax = frameBytesMax),
      receive: (bytes) => this.receive(transport, bytes),
      closed: (reason) => {
        if (this.isCurrent(transport)) this.broken(reason);
      },
    });
    const timeoutMs = this.options.connectTimeoutMs ?? 3000;
    const timer = setTimeout(() => {
      transport.close();
      this.broken(`no connection within ${timeoutMs} ms`);
    }, timerMs(timeoutMs));
    this.state = { at: "connecting", transport, timer };
    this.sendFrame(transport, controlFrame(FrameKind.FRAME_KIND_HELLO, { creditBytes: this.windowBytes }));
  }

  private isCurrent(transport: PipeTransport): boolean {
    return (this.state.at === "connecting" || this.state.at === "open") && this.state.transport === transport;
  }

  private broken(reason: string): void {
    const state = this.state;
    this.reportState("gone");
    if (state.at === "connecting") {
      clearTimeout(state.timer);
      const pauseMs = backoffMs(BACKOFF, this.retries++, Math.random());
      // Calls during the pause wait for its end, so that a caller that retries at once does not loop.
      this.state = { at: "pausing", timer: setTimeout(() => this.pauseOver(), timerMs(pauseMs)) };
    } else {
      this.state = { at: "down" };
    }
    this.rejectAll(reason);
    if ("transport" in state) state.transport.bulk?.close();
  }

  private pauseOver(): void {
    this.state = { at: "down" };
    for (const flow of this.flows.values()) {
      if (flow.queue.length > 0) {
        this.connect();
        return;
      }
    }
  }

  private rejectAll(reason: string): void {
    const sent = this.sent.values();
    const queued = [...this.flows.values()].flatMap((flow) => flow.queue);
    this.sent.clear();
    this.flows.clear();
    this.queuedBytes = 0;
    this.takenBytes = 0;
    for (const call of sent) if (this.settle(call)) call.reject(this.unavailable(reason, true));
    for (const call of queued) if (this.settle(call)) call.reject(this.unavailable(reason, false));
  }

  private heard(): void {
    this.ticksSinceHeard = 0;
    if (this.state.at !== "open") return;
    this.state.silent = false;
    this.reportState("connected");
  }

  private receive(transport: PipeTransport, bytes: Uint8Array, isBundled = false): void {
    if (!this.isCurrent(transport)) return;
    this.heard();
    let frame: Frame;
    try {
      frame = codecs.Frame.decode(bytes);
    } catch (error) {
      transport.close();
      this.broken(`sent a malformed frame: ${String(error)}`);
      return;
    }
    switch (frame.kind) {
      case FrameKind.FRAME_KIND_HELLO:
        this.hello(frame.creditBytes);
        return;
      case FrameKind.FRAME_KIND_REPLY:
      case FrameKind.FRAME_KIND_ERROR:
        if (bytes.length >= BULK_BYTES_MIN) transport.bulk?.wanted?.();
        if (frame.parcels.length === 0) this.answered(transport, frame, bytes, NO_PARCELS);
        else this.awaitParcels(transport, frame, bytes);
        return;
      case FrameKind.FRAME_KIND_BUNDLE:
        if (!isBundled) for (const each of frame.frames) this.receive(transport, each, true);
        return;
      default:
        // A frame of a newer peer that this version does not know, and that needs no response.
        return;
    }
  }

  private hello(windowBytes: number): void {
    this.peerWindowBytes = windowBytes;
    if (this.state.at === "connecting") {
      clearTimeout(this.state.timer);
      this.state = { at: "open", transport: this.state.transport, silent: false };
      this.retries = 0;
      this.reportState("connected");
    }
    for (const flow of this.flows.values()) this.drain(flow);
  }

  private awaitParcels(transport: PipeTransport, frame: Frame, bytes: Uint8Array): void {
    claimParcels(transport, frame, (parcels) => this.answered(transport, frame, bytes, parcels));
  }

  /** Completes the call that a reply belongs to. `parcels` is undefined if the bulk lane has lost them. */
  private answered(
    transport: PipeTransport,
    frame: Frame,
    bytes: Uint8Array,
    parcels: readonly ReceivedParcel[] | undefined,
  ): void {
    const call = this.sent.get(frame.correlationId);
    // Smaller frames are not in pooled memory.
    if (bytes.length + HEAD_BYTES >= LARGE_BYTES || frame.parcels.length > 0) lend(call, transport, bytes, parcels);
    if (call !== undefined) {
      this.sent.delete(frame.correlationId);
      call.flow.unansweredBytes -= call.cost;
      if (call.flow.queue.length > 0) this.drain(call.flow);
      if (this.settle(call)) this.complete(call, frame, parcels);
    }
    if (this.isCurrent(transport)) this.returnCredit(receivedCost(bytes, frame));
  }

  private complete(call: Call, frame: Frame, parcels: readonly ReceivedParcel[] | undefined): void {
    if (frame.kind === FrameKind.FRAME_KIND_ERROR) return call.reject(this.failure(frame.error));
    if (parcels === undefined)
      return call.reject(this.unavailable(`the bulk lane broke during the reply to ${call.method.key}`, true));
    try {
      call.resolve(unpack(frame, call.method.reply, parcels, passesOn(call.context)));
    } catch (error) {
      for (const parcel of parcels) parcel.giveBack();
      call.reject(new RemoteError(`${this.options.peer}: malformed reply to ${call.method.key}: ${String(error)}`));
    }
  }

  private failure(error: string): Error {
    if (!error.startsWith(REFUSED)) return new RemoteError(`${this.options.peer}: ${error}`);
    this.options.onRefused?.(error.slice(REFUSED.length));
    // Nothing was done, and once the certificates are right the same call succeeds: callers may try again.
    return this.unavailable(error, false);
  }

  /** Returns credit in quarters of the window: rarely, but before the peer has to wait. */
  private returnCredit(bytes: number): void {
    this.takenBytes += bytes;
    if (this.takenBytes < this.windowBytes / 4 || this.state.at !== "open") return;
    this.sendFrame(this.state.transport, controlFrame(FrameKind.FRAME_KIND_CREDIT, { creditBytes: this.takenBytes }));
    this.takenBytes = 0;
  }

  private drain(flow: Flow): void {
    while (flow.queue.length > 0 && this.state.at === "open" && flow.unansweredBytes < this.peerWindowBytes) {
      const call = flow.queue.shift()!;
      this.queuedBytes -= call.cost;
      this.send(this.state.transport, call);
    }
  }

  private send(transport: PipeTransport, call: Call): void {
    const frame = call.frame!;
    if (frame.length > this.peerFrameBytesMax) {
      const limit = `the peer accepts at most ${this.peerFrameBytesMax} bytes (its socket.request.max.bytes)`;
      const failure = new MessageTooLong(`${this.options.peer}: ${call.method.key} of ${frame.length} bytes: ${limit}`);
      if (this.settle(call)) call.reject(failure);
      return;
    }
    call.frame = undefined;
    call.flow.unansweredBytes += call.cost;
    this.sent.set(call.id, call);
    if (frame.beside !== undefined) frame.beside.lane.send(frame.beside.parcels);
    else if (frame.length >= BULK_BYTES_MIN) transport.bulk?.wanted?.();
    this.sendFrame(transport, frame.frame, frame.beside === undefined ? call.context.lingerMs : 0);
  }

  private sendFrame(transport: PipeTransport, frame: Outgoing, lingerMs?: number): void {
    this.ticksSinceSent = 0;
    transport.send(frame, undefined, lingerMs);
  }

  private reportState(state: PeerState): void {
    if (this.peerState === state) return;
    this.peerState = state;
    this.options.onState?.(state);
  }

  private silence(): string {
    return `has been silent for ${(this.ticksSinceHeard * TICK_MS) / 1000} s`;
  }

  private expire(call: Call): void {
    const reason = `no response to ${call.method.key} within ${timerMs(Math.ceil(call.context.deadlineMs))} ms`;
    this.giveUp(call, this.unavailable(reason, call.frame === undefined));
  }

  private giveUp(call: Call, failure: Error): void {
    if (call.settled) return;
    if (call.frame !== undefined) {
      call.flow.queue.splice(call.flow.queue.indexOf(call), 1);
      this.queuedBytes -= call.cost;
    } else if (this.state.at === "open") {
      this.sendFrame(this.state.transport, controlFrame(FrameKind.FRAME_KIND_CANCEL, { correlationId: call.id }));
    }
    if (this.settle(call)) call.reject(failure);
  }

  /** Returns false if the call has ended already. Otherwise the caller resolves or rejects it. */
  private settle(call: Call): boolean {
    if (call.settled) return false;
    call.settled = true;
    if (call.timer !== undefined) clearTimeout(call.timer);
    if (call.onAbort !== undefined) offAbort(call.signal, call.onAbort);
    return true;
  }

  private flow(name: string): Flow {
    let flow = this.flows.get(name);
    if (flow === undefined) this.flows.set(name, (flow = { queue: [], unansweredBytes: 0 }));
    return flow;
  }

  private takeId(): number {
    const id = this.nextId;
    this.nextId = id === 0xffffffff ? 1 : id + 1;
    return id;
  }

  private unavailable(reason: string, mayHaveBeenSent: boolean): PeerUnavailable {
    return new PeerUnavailable(`${this.options.peer}: ${reason}`, mayHaveBeenSent);
  }
}

const pingFrame = controlFrame(FrameKind.FRAME_KIND_PING, {});

/** Lends the memory of a reply to its call, or frees it if the call has ended. */
function lend(
  call: Call | undefined,
  transport: PipeTransport,
  bytes: Uint8Array,
  parcels: readonly ReceivedParcel[] | undefined,
): void {
  const giveBack = (): void => {
    transport.giveBack?.(bytes);
    parcels?.forEach((parcel) => parcel.giveBack());
  };
  if (call === undefined || call.settled) giveBack();
  else call.context.lend?.(giveBack);
}

/** Whether the caller only forwards the reply's records to a socket, so that they need not be read into memory. */
function passesOn({ acceptsFileRanges, lend }: CallContext): boolean {
  return acceptsFileRanges === true && lend !== undefined;
}

function abortReason(signal: AbortSignal): Error {
  return signal.reason instanceof Error ? signal.reason : new Error(`call aborted: ${String(signal.reason)}`);
}
