// A pipe is one long-lived gRPC stream that carries all unary calls of a peer to one service. Requests and replies are frames,
// matched by a correlation id. pipe-caller.ts is the other end.
// Both directions have flow control. This end's HELLO frame states a window: how many bytes of requests of one method may be
// unanswered. A caller that exceeds it is disconnected. Replies are sent only while the caller has granted credit for them.
// Large record data may travel beside its frame, as parcels on a separate connection (the bulk lane). An implementation may
// lend pooled memory to its reply (`Lent`). That memory is given back when stream and lane have copied it.
import { type CallGuard, CallRefused, REFUSED } from "@moldau/node-access";
import { CONTROLLER_PING_TICKS, silentTicksOf } from "../connections/liveness";
import { InFlightMap, InFlightSet, Lent, type NodeId } from "@moldau/base";
import { codecs, FrameKind, type Frame } from "@moldau/contracts";
import type { ReceivedParcel } from "@moldau/net";
import { alone, type Lane, pack, type Packed, unpack } from "../bulk/packing";
import type { Implementation, Method } from "../method";
import {
  claimParcels,
  controlFrame,
  CREDIT_BYTES_MAX,
  FRAME_BYTES_MAX,
  frameCost,
  headOf,
  laneOf,
  NO_PARCELS,
  PIPE_WINDOW_BYTES,
  type PipeTransport,
  receivedCost,
} from "./pipe";
import { TurnAllowance } from "./turn-allowance";
import type { CallContext } from "../service";

export interface PipeResponderOptions {
  methods: readonly Method[];
  implementation: Implementation;
  transport: PipeTransport;
  /** The caller's node id, -1 if it has given none. */
  callerNodeId: NodeId;
  /** How many bytes of requests of one method may be unanswered. */
  windowBytes?: number;
  /** The longest frame that the caller accepts. */
  callerFrameBytesMax?: number;
  /** Absent on connections without certificates: then every method is open. */
  guard?: CallGuard | undefined;
}

/** A request in progress, and the context that its implementation gets. */
class ActiveCall extends Lent implements CallContext {
  readonly id: number;
  readonly traceparent: string;
  readonly deadlineMs: number;
  cancelled = false;
  /** The records that came beside the frame; undefined until they have arrived. */
  parcels: readonly ReceivedParcel[] | undefined;
  private controller: AbortController | undefined;

  constructor(
    readonly frame: Frame,
    readonly method: Method,
    readonly flow: Flow,
    readonly cost: number,
    /** The bulk lane that the reply may use. */
    readonly lane: Lane | undefined,
    readonly callerNodeId: NodeId,
  ) {
    super();
    this.id = frame.correlationId;
    this.traceparent = frame.traceparent;
    this.deadlineMs = frame.deadlineMs;
  }

  get acceptsFileRanges(): boolean {
    return this.lane?.sendsFiles === true;
  }

  requestIsFree(): void {
    for (const parcel of this.parcels ?? NO_PARCELS) parcel.giveBack();
  }

  /** Created on first use: most implementations do not need it. */
  get signal(): AbortSignal {
    this.controller ??= new AbortController();
    if (this.cancelled) this.controller.abort();
    return this.controller.signal;
  }

  cancel(): void {
    this.cancelled = true;
    this.controller?.abort();
  }
}

/** The state of one method. `bytes` is the size of its unanswered requests. */
interface Flow {
  bytes: number;
  /** Why a request is rejected, if those of this method are checked one by one. */
  refuses: ((request: unknown) => string | undefined) | undefined;
}

/** A reply that waits for credit. */
interface Reply {
  frame: Packed;
  /** The memory in which the reply's bytes lie. */
  lent: Lent | undefined;
}

/** The answering end of a pipe. Calls the implementation in the order of arrival and answers in any order. */
export class PipeResponder {
  private readonly methods: ReadonlyMap<string, Method>;
  private readonly flows = new Map<string, Flow>();
  private readonly activeCalls = new InFlightMap<number, ActiveCall>();
  /** Requests that wait, in order: for their parcels, for their turn, or because too many replies are waiting. */
  private held: ActiveCall[] = [];
  /** Limits the requests that are started at a time, so that their replies leave before the next ones are handled. */
  private readonly allowance = new TurnAllowance(() => this.startHeld(false));
  private replies: Reply[] = [];
  /** The memory of replies that the stream has not copied yet. */
  private readonly uncopied = new InFlightSet<Lent>();
  private replyBytes = 0;
  private creditBytes = 0;
  private pongWaits = false;
  private onDrained: (() => void) | undefined;
  private hasEnded = false;
  private quietTicks = 0;
  private readonly windowBytes: number;

  constructor(private readonly options: PipeResponderOptions) {
    this.methods = new Map(
      options.methods.filter((method) => !method.serverStream).map((method) => [method.key, method]),
    );
    this.windowBytes = options.windowBytes ?? PIPE_WINDOW_BYTES;
    this.hello(this.windowBytes);
  }

  /** Handles a frame of the caller. A violation of the protocol ends the stream. */
  receive(bytes: Uint8Array, isBundled = false): void {
    if (this.hasEnded) return;
    this.quietTicks = 0;
    let frame: Frame;
    try {
      frame = codecs.Frame.decode(bytes);
    } catch {
      this.end();
      return;
    }
    switch (frame.kind) {
      case FrameKind.FRAME_KIND_HELLO:
      case FrameKind.FRAME_KIND_CREDIT:
        this.creditBytes = Math.min(this.creditBytes + frame.creditBytes, CREDIT_BYTES_MAX);
        this.flush();
        return;
      case FrameKind.FRAME_KIND_CANCEL:
        this.activeCalls.get(frame.correlationId)?.cancel();
        return;
      case FrameKind.FRAME_KIND_REQUEST:
        this.admit(frame, receivedCost(bytes, frame));
        return;
      case FrameKind.FRAME_KIND_BUNDLE:
        if (isBundled) return this.end();
        for (const each of frame.frames) this.receive(each, true);
        return;
      case FrameKind.FRAME_KIND_PING:
        // The PONG that still waits to be sent answers this one too, so a caller that does not read cannot make them accumulate.
        if (this.pongWaits) return;
        this.pongWaits = true;
        this.options.transport.send(controlFrame(FrameKind.FRAME_KIND_PONG, {}), () => (this.pongWaits = false));
        return;
      default:
        return;
    }
  }

  /** Bytes of unanswered requests, and of replies that wait for credit. */
  get queued(): { requestBytes: number; replyBytes: number } {
    let requestBytes = 0;
    for (const flow of this.flows.values()) requestBytes += flow.bytes;
    return { requestBytes, replyBytes: this.replyBytes };
  }

  /**
   * Call every TICK_MS. Returns whether the caller counts as silent. `heard`: something arrived on its connection since the last
   * call.
   */
  tick(heard = false, pingTicks = CONTROLLER_PING_TICKS): boolean {
    this.quietTicks = heard ? 1 : this.quietTicks + 1;
    return this.quietTicks >= silentTicksOf(pingTicks);
  }

  /** Handles the end of the stream, and cancels the calls in progress, which need no response. */
  closed(): void {
    if (this.hasEnded) return;
    this.hasEnded = true;
    this.held = [];
    this.options.transport.bulk?.close();
    for (const { lent } of this.replies.splice(0)) lent?.giveBack();
    // Stream and bulk lane will not send these bytes any more.
    for (const lent of this.uncopied.values()) lent.giveBack();
    this.uncopied.clear();
    for (const call of this.activeCalls.values()) call.cancel();
    this.activeCalls.clear();
    this.onDrained?.();
  }

  /** Tells the caller to send no further request; resolves when those in progress are answered. */
  drain(): Promise<void> {
    this.hello(0);
    return new Promise((resolve) => {
      this.onDrained = resolve;
      this.checkDrained();
    });
  }

  private admit(frame: Frame, cost: number): void {
    let flow = this.flows.get(frame.method);
    if (flow === undefined) {
      const { guard } = this.options;
      const refusal = this.methods.has(frame.method) ? guard?.refusesMethod(frame.method) : undefined;
      if (refusal !== undefined || !this.methods.has(frame.method)) {
        if (this.replyBytes > this.windowBytes) return this.end();
        claimParcels(this.options.transport, frame, (parcels) => parcels?.forEach((parcel) => parcel.giveBack()));
        const unknown = `this node has no method ${JSON.stringify(frame.method)}`;
        this.reply(this.error(frame.correlationId, refusal === undefined ? unknown : REFUSED + refusal));
        return;
      }
      this.flows.set(frame.method, (flow = { bytes: 0, refuses: guard?.requestCheck(frame.method) }));
    }
    if (flow.bytes >= this.windowBytes || this.activeCalls.has(frame.correlationId)) {
      this.end();
      return;
    }
    flow.bytes += cost;
    const { transport, callerNodeId } = this.options;
    const method = this.methods.get(frame.method)!;
    const call = new ActiveCall(frame, method, flow, cost, laneOf(transport, frame), callerNodeId);
    this.activeCalls.set(call.id, call);
    if (frame.parcels.length > 0 || this.held.length > 0 || !this.mayStart) return this.hold(call);
    call.parcels = NO_PARCELS;
    this.start(call);
  }

  private get mayStart(): boolean {
    return this.replyBytes <= this.windowBytes && !this.allowance.isUsedUp;
  }

  private hold(call: ActiveCall): void {
    this.held.push(call);
    claimParcels(this.options.transport, call.frame, (parcels) => {
      if (parcels === undefined) return this.end();
      call.parcels = parcels;
      this.startHeld(false);
    });
  }

  /** Starts the held requests that are ready. `isOverloaded` means that they were held because too many replies were waiting. */
  private startHeld(isOverloaded: boolean): void {
    while (this.held[0]?.parcels !== undefined && this.mayStart) {
      const call = this.held.shift()!;
      // A CANCEL can overtake parcels. The request still runs, as it would have with the records in its frame.
      if (call.cancelled && isOverloaded) this.finish(call, undefined, "cancelled");
      else this.start(call);
    }
  }

  private start(call: ActiveCall): void {
    this.allowance.use(call.cost);
    let outcome: Promise<unknown>;
    try {
      const request = unpack(call.frame, call.method.request, call.parcels!);
      const refusal = call.flow.refuses?.(request);
      if (refusal !== undefined) throw new CallRefused(refusal);
      outcome = Promise.resolve(this.options.implementation[call.method.key]!(request, call));
    } catch (error) {
      outcome = Promise.reject(error instanceof Error ? error : new Error(String(error)));
    }
    outcome.then(
      (reply) => this.finish(call, reply, undefined),
      (error: unknown) => this.finish(call, undefined, describe(error)),
    );
  }

  /** Responds with `result`, or with `failure` if that is defined. */
  private finish(call: ActiveCall, result: unknown, failure: string | undefined): void {
    if (this.hasEnded) {
      call.giveBack();
      return;
    }
    this.activeCalls.delete(call.id);
    call.flow.bytes -= call.cost;
    let reply: Packed;
    try {
      if (call.cancelled) reply = this.error(call.id, "cancelled");
      else
        reply = this.withinFrameLimit(
          call,
          failure === undefined ? this.answer(call, result) : this.error(call.id, failure),
        );
    } catch (error) {
      reply = this.error(call.id, `reply to ${call.method.key} could not be encoded: ${describe(error)}`);
    }
    this.reply(reply, call.isEmpty ? undefined : call);
    this.checkDrained();
  }

  /** The reply, or an error if it is longer than the caller accepts. */
  private withinFrameLimit(call: ActiveCall, reply: Packed): Packed {
    const { callerFrameBytesMax = FRAME_BYTES_MAX } = this.options;
    if (reply.length <= callerFrameBytesMax) return reply;
    const limit = `the caller accepts at most ${callerFrameBytesMax} (its socket.request.max.bytes or fetch.max.bytes)`;
    return this.error(call.id, `the reply to ${call.method.key} has ${reply.length} bytes: ${limit}`);
  }

  private answer(call: ActiveCall, reply: unknown): Packed {
    const head = headOf(FrameKind.FRAME_KIND_REPLY, call.id);
    head.passesOn = call.frame.passesOn;
    return pack(head, call.method.reply, reply, call.lane);
  }

  private error(correlationId: number, error: string): Packed {
    return alone(controlFrame(FrameKind.FRAME_KIND_ERROR, { correlationId, error }));
  }

  private reply(frame: Packed, lent?: Lent): void {
    if (this.creditBytes > 0 && this.replies.length === 0) {
      this.send(frame, lent);
      return;
    }
    this.replies.push({ frame, lent });
    this.replyBytes += frameCost(frame);
  }

  private send(reply: Packed, lent: Lent | undefined): void {
    this.creditBytes -= frameCost(reply);
    const { frame, beside } = reply;
    const copied = lent && this.giveBackAfter(beside === undefined ? 1 : 2, lent);
    beside?.lane.send(beside.parcels, copied);
    this.options.transport.send(frame, copied);
  }

  /** Returns a function that each reader of the memory calls when it is done. */
  private giveBackAfter(readers: number, lent: Lent): () => void {
    this.uncopied.add(lent);
    return () => {
      if (--readers > 0) return;
      this.uncopied.delete(lent);
      lent.giveBack();
    };
  }

  private flush(): void {
    let sent = 0;
    while (sent < this.replies.length && this.creditBytes > 0) {
      const { frame, lent } = this.replies[sent++]!;
      this.replyBytes -= frameCost(frame);
      this.send(frame, lent);
    }
    if (sent > 0) this.replies = this.replies.slice(sent);
    this.startHeld(true);
    this.checkDrained();
  }

  private checkDrained(): void {
    if (this.onDrained !== undefined && this.activeCalls.size === 0 && this.replies.length === 0) this.onDrained();
  }

  private hello(windowBytes: number): void {
    if (this.hasEnded) return;
    this.options.transport.send(controlFrame(FrameKind.FRAME_KIND_HELLO, { creditBytes: windowBytes }));
  }

  private end(): void {
    if (this.hasEnded) return;
    this.closed();
    this.options.transport.close();
  }
}

function describe(error: unknown): string {
  if (error instanceof CallRefused) return REFUSED + error.message;
  return error instanceof Error ? `${error.name}: ${error.message}` : String(error);
}
