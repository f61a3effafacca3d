// One client's connection. It has four independent states:
//
//   life     opening → open         the owner has created its data; no request is taken before
//            opening, open → closed the socket is gone, or is destroyed
//   login    pending → done         the owner reports it, unless the listener has no SASL. Until then, requests are small, and
//                                   the connection has a deadline.
//   mute     see `ConnectionMute`
//   ending   see `ConnectionEnd`
//
// A request is read, waits in `ready` if it may not run yet, and then has a slot until its response is written. It
// starts when the previous one has its response; only the requests that `pipeline` groups run concurrently. So no
// request runs beside the authentication before it. Responses leave in the order of the slots, as Kafka's clients
// require.
//
// Memory is bounded because at most one request waits, and the socket is read only while the requests in flight are
// below their limits, the process's budget has room, and the client reads its responses. A slot's memory is given back
// only when both the handler and the socket are done with it, so no client gets another's bytes.
import { setMaxListeners } from "node:events";
import type { Socket } from "node:net";
import { assert, type BufferPool, FileRange, InFlightSet, type Piece } from "@moldau/base";
import type { Connection, EndedBy, FrameHandler } from "./connection";
import { ConnectionEnd } from "./connection-end";
import { ConnectionMute } from "./connection-mute";
import { ConnectionTurn } from "./connection-turn";
import { type Arrived, feed, framed, FrameError, FrameReader } from "./frame-reader";
import type { GatheredRequests } from "./gathered-requests";
import type { Limits } from "./limits";
import { type MemoryBudget, type MemoryHolder, SMALL_REQUEST_BYTES } from "./memory-budget";
import { readBuffered } from "./read-buffered";
import { ReadingWatch } from "./reading-watch";
import { SendQueue } from "./send-queue";
import { ProgressCheck } from "./progress-check";
import type { ClientAddress } from "./remote-address";
import { Slot } from "./slot";
import { descriptorOf, isSecure, readInto } from "./socket-handle";
import { queuedInHandle } from "./node-internals";
import type { SharedTurn } from "./shared-turn";
import { systemCalls } from "./system-calls";

export interface ConnectionOptions<D> {
  id: number;
  accepted: Socket;
  client: ClientAddress;
  label: string;
  localPort: number;
  /** When the client connected. Unit: ms of the server's clock. */
  acceptedMs: number;
  /** The longest request of a client that has not logged in; undefined where clients do not log in. */
  maxLoginBytes: number | undefined;
  limits: Limits;
  budget: MemoryBudget;
  /** The pool for the memory of requests. */
  memory: BufferPool;
  nowMs: () => number;
  turn: SharedTurn;
  gathered: GatheredRequests;
  open(connection: Connection<D>): D;
  handle: FrameHandler<D>;
  pipeline?: ((frame: Uint8Array) => number | undefined) | undefined;
  closed(connection: ClientConnection<D>, reason: string, endedBy: EndedBy): void;
}

/**
 * Multiples of this number, modulo 1, are spread evenly, so consecutive connection ids get different maximum ages without a
 * random number.
 */
const GOLDEN_RATIO = (Math.sqrt(5) - 1) / 2;
const STALL_KEY = "moldau.connection.stall.ms";
/** A connection that holds more than this while its request is answered counts as a holder of memory. */
const HOLDER_BYTES_MIN = 4 * 1024;

/** `leave` holds a call of `ClientConnection.leave` that waits for the end of the authentication. */
type LoginState = { readonly at: "pending"; readonly leave?: () => void } | { readonly at: "done" };

const LOGIN_PENDING: LoginState = { at: "pending" };
const LOGIN_DONE: LoginState = { at: "done" };

export class ClientConnection<D> implements Connection<D>, MemoryHolder {
  readonly id: number;
  readonly remoteAddress: string;
  readonly remotePort: number;
  readonly localPort: number;
  readonly label: string;
  readonly openedAtMs: number;
  readonly protocol: string | undefined;
  readonly serverName: string | undefined;
  readonly peerCertificate: Uint8Array | undefined;
  data: D;
  bytesIn = 0;
  bytesOut = 0;
  heldBytes = 0;
  isNeeded: (() => boolean) | undefined;

  readonly socket: Socket;
  private readonly reader: FrameReader;
  private lastReadMs: number;
  /** When bytes were last sent, or when there was last nothing to send. */
  private lastWrittenMs: number;
  private life: "opening" | "open" | "closed" = "opening";
  private login: LoginState;
  private reading = true;
  private readSinceMs: number;
  /** The next request, while it has to wait. */
  private ready: Uint8Array | undefined;
  private slots: Slot[] = [];
  /** What `pipeline` returned for the requests in flight. */
  private pipeline: number | undefined;
  /** Sends responses that contain ranges of files, and all responses after them. It is created for the first such response. */
  private sendQueue: SendQueue | undefined;
  /** The slots whose responses are not fully sent, so that their borrowed memory cannot be given back yet. */
  private readonly lentSlots = new InFlightSet<Slot>();
  private inFlightBytes = 0;
  private waitsForBudget = false;
  private waitsForDrain = false;
  private isCorked = false;
  heldSinceMs = 0;
  private readonly ending: ConnectionEnd;
  private readonly muting: ConnectionMute;
  private readonly turn: ConnectionTurn;
  private abort: AbortController | undefined;
  private readonly maxAgeMs: number;
  private readonly progress = new ProgressCheck();
  /** The result of `queuedInHandle` at the previous sweep. A change shows that the client is reading. */
  private queuedBefore = 0;
  private readingWatch: ReadingWatch | undefined;

  constructor(private readonly options: ConnectionOptions<D>) {
    const { accepted } = options;
    this.ending = new ConnectionEnd(this, options.nowMs);
    const pump = (): void => this.pump();
    this.muting = new ConnectionMute(options.nowMs, pump);
    this.turn = new ConnectionTurn(options.turn, pump);
    this.id = options.id;
    this.remoteAddress = options.client.address;
    this.remotePort = options.client.port;
    this.localPort = options.localPort;
    this.label = options.label;
    if (isSecure(accepted)) {
      this.protocol = accepted.getProtocol() ?? undefined;
      this.serverName = (accepted as { servername?: string | false | null }).servername || undefined;
      this.peerCertificate = accepted.getPeerX509Certificate()?.raw;
    }
    this.lastReadMs = this.lastWrittenMs = this.readSinceMs = options.nowMs();
    this.openedAtMs = options.acceptedMs;
    this.login = options.maxLoginBytes === undefined ? LOGIN_DONE : LOGIN_PENDING;
    // The maximum age is spread evenly between 80 and 120 %, so that clients that connected together do not reconnect together.
    this.maxAgeMs = options.limits.maxAgeMs * (0.8 + 0.4 * ((options.id * GOLDEN_RATIO) % 1));
    this.reader = new FrameReader({
      maxFrameBytes: options.limits.maxFrameBytes,
      onFrame: (frame) => this.arrived(frame),
      memory: options.memory,
      ahead: options.budget,
      wantsMore: () => this.ready === undefined && this.life === "open",
    });
    if (options.maxLoginBytes !== undefined) this.reader.limitTo(options.maxLoginBytes, "sasl.server.max.receive.size");
    // The listener may already have looked at its first bytes.
    const early = accepted.readableLength > 0 ? readBuffered(accepted) : undefined;
    if (early !== undefined) this.reader.push(early);
    this.socket = readInto(accepted, this.reader, (arrived) => this.read(arrived));
    this.socket.setNoDelay(true);
    this.socket.on("error", (error: NodeJS.ErrnoException) => {
      this.ending.because(error.code ?? error.message);
    });
    this.socket.on("end", () => this.ending.because("the client closed the connection"));
    this.socket.on("close", () => this.gone());
    // With TLS a write is complete only in a later turn of the event loop.
    if (isSecure(this.socket)) this.socket.on("written", () => this.account());
    this.socket.on("drain", () => {
      this.waitsForDrain = this.isFull();
      this.pump();
    });
    this.data = options.open(this);
    if (!this.closed) this.life = "open";
    if (early !== undefined) queueMicrotask(() => this.pump());
  }

  get closed(): boolean {
    return this.life === "closed";
  }

  get isLoggedIn(): boolean {
    return this.login.at === "done";
  }

  get inFlight(): number {
    return this.slots.length;
  }

  get signal(): AbortSignal {
    if (this.abort === undefined) {
      this.abort = new AbortController();
      // Each waiting request adds a listener; the limits bound how many there are.
      setMaxListeners(0, this.abort.signal);
    }
    if (this.closed) this.abort.abort();
    return this.abort.signal;
  }

  /** When bytes last arrived. Unit: ms of the server's clock. */
  get lastHeardMs(): number {
    return this.lastReadMs;
  }

  get unsentBytes(): number {
    return this.socket.writableLength + (this.sendQueue?.bytes ?? 0);
  }

  get mutedMs(): number {
    return this.muting.totalMs;
  }

  mute(ms: number): void {
    if (!this.closed) this.muting.extend(ms);
  }

  watchReading(onStopped: () => boolean): void {
    (this.readingWatch ??= new ReadingWatch()).begin(onStopped);
  }

  loggedIn(): void {
    const before = this.login;
    this.login = LOGIN_DONE;
    if (before.at === "pending") before.leave?.();
    this.reader.limitTo(this.options.limits.maxFrameBytes, "socket.request.max.bytes");
  }

  /** Closes the connection for a limit on unauthenticated ones. */
  evict(reason: string): void {
    this.close(reason, "unauthenticated");
  }

  close(reason: string, endedBy: EndedBy = "owner"): void {
    this.ending.because(reason, endedBy);
    // The responses to earlier requests are not lost because they waited for this one.
    this.socket.uncork();
    this.socket.destroy();
    this.gone();
  }

  leave(reason: string, endedBy: EndedBy = "moved"): void {
    // Clients such as kafkajs treat a close during authentication as a rejection, and do not retry.
    if (this.login.at === "done" || endedBy === "refused_login") this.ending.leave(reason, endedBy);
    else if (this.login.leave === undefined)
      this.login = { at: "pending", leave: () => this.ending.leave(reason, endedBy) };
  }

  get isLeaving(): boolean {
    return this.ending.isLeaving;
  }

  /** Accepts no further request; resolves when those in flight are answered and the connection is closed. */
  end(reason: string, endedBy: EndedBy = "port_closed"): Promise<void> {
    return this.ending.end(reason, endedBy);
  }

  get isIdle(): boolean {
    return this.slots.length === 0 && this.ready === undefined && !this.reader.midFrame;
  }

  get isAnswered(): boolean {
    return this.slots.length === 0 && !this.sendQueue?.isBusy;
  }

  get oldestMs(): number | undefined {
    return this.slots[0]?.takenMs;
  }

  refuseMore(): void {
    this.ready = undefined;
    this.update();
  }

  /** Called periodically: closes the connection if it is idle, or stalled in the middle of a request or a response. */
  sweep(nowMs: number): void {
    const { maxIdleMs, maxStallMs, loginTimeoutMs } = this.options.limits;
    const queued = queuedInHandle(this.socket);
    if (this.unsentBytes === 0 || queued !== this.queuedBefore) this.lastWrittenMs = nowMs;
    this.queuedBefore = queued;
    this.readingWatch?.check(this);
    this.account();
    const silentMs = nowMs - this.lastReadMs;
    if (nowMs - this.openedAtMs >= this.maxAgeMs)
      this.leave("the connection reached moldau.connection.max.age.ms", "max_age");
    this.ending.sweep(nowMs);
    if (!this.isLoggedIn && nowMs - this.openedAtMs >= loginTimeoutMs) {
      this.close(
        `the client did not authenticate within ${loginTimeoutMs} ms (moldau.login.timeout.ms)`,
        "login_timeout",
      );
    } else if (nowMs - this.lastWrittenMs >= maxStallMs) {
      this.close(
        "the client is not reading its responses: " +
          `${this.unsentBytes} bytes have been waiting for ${maxStallMs} ms (${STALL_KEY})`,
        "stalled",
      );
    } else if (this.reading && this.reader.midFrame && silentMs >= maxStallMs) {
      this.close(`the client stalled in the middle of a request for ${maxStallMs} ms (${STALL_KEY})`, "stalled");
    } else if (this.slots.length === 0 && this.ready === undefined && this.reading && silentMs >= maxIdleMs) {
      if (this.isNeeded?.() !== true) this.close(`idle for ${maxIdleMs} ms (connections.max.idle.ms)`, "idle");
    }
  }

  /**
   * Called every PROGRESS_CHECK_MS while connections wait for memory: why this one is too slow with the memory it holds, or
   * undefined.
   */
  whyTooSlow(nowMs: number): string | undefined {
    const oldestMs = this.slots[0]?.takenMs ?? (this.ready === undefined ? undefined : this.lastReadMs);
    return this.progress.whyTooSlow(
      {
        missingBytes: this.reading ? this.reader.missingBytes : 0,
        receivedBytes: this.bytesIn + this.reader.heldBytes,
        readSinceMs: this.readSinceMs,
        unsentBytes: this.unsentBytes,
        // Both counters contain the bytes of a write that is partly sent: subtract them.
        sentBytes: this.bytesOut - this.unsentBytes - queuedInHandle(this.socket),
        answeringSinceMs: this.heldBytes > HOLDER_BYTES_MIN ? oldestMs : undefined,
      },
      nowMs,
    );
  }

  onRoom(): void {
    this.waitsForBudget = false;
    queueMicrotask(() => this.pump());
  }

  /** Called after each read. Returns whether to continue reading. */
  private read(arrived: Arrived): boolean {
    if (this.closed) return false;
    if (this.ending.lingers) return true;
    this.lastReadMs = this.options.nowMs();
    try {
      feed(this.reader, arrived);
    } catch (error) {
      this.unreadable(error);
      return false;
    }
    this.pump();
    return this.reading;
  }

  private unreadable(error: unknown): void {
    if (!(error instanceof FrameError)) throw error;
    this.close(error.message, "not_kafka");
  }

  private arrived(frame: Uint8Array): void {
    this.bytesIn += frame.length + 4;
    if (this.closed || this.ending.isEnding) return;
    assert(this.ready === undefined, "a request overtakes the one that waits");
    if (this.mayTake(frame)) return this.take(frame);
    this.ready = frame;
  }

  /** Hands over the requests that may run now, then resumes or pauses reading. */
  private pump(): void {
    try {
      do {
        if (this.ready === undefined) continue;
        if (!this.mayTake(this.ready)) break;
        const frame = this.ready;
        this.ready = undefined;
        this.take(frame);
      } while (!this.closed && !this.ending.isEnding && this.reader.resume());
    } catch (error) {
      this.unreadable(error);
    }
    this.account();
    this.update();
  }

  /** Reports to the process's budget how much memory this connection holds. */
  private account(): void {
    if (this.closed) return;
    const unsent = this.socket.writableLength + (this.sendQueue?.bytesInMemory ?? 0);
    const held = this.reader.heldBytes + (this.ready?.length ?? 0) + this.inFlightBytes + unsent;
    this.options.budget.hold(this, held);
  }

  /** Whether the request may start now. If none is in flight, it also notes the request's pipeline. */
  private mayTake(frame: Uint8Array): boolean {
    if (this.closed || this.muting.isMuted || this.waitsForDrain) return false;
    const pipeline = this.options.pipeline?.(frame);
    if (this.slots.length === 0) this.pipeline = pipeline;
    else if (pipeline === undefined || pipeline !== this.pipeline) return false;
    return this.slots.length < this.options.limits.maxInFlight && !this.turn.givesWay(this.lastReadMs);
  }

  private take(frame: Uint8Array): void {
    assert(this.life === "open", "a request is taken from a connection that is not open");
    assert(this.slots.length === 0 || this.pipeline !== undefined, "a request runs beside one that must run alone");
    const nowMs = this.options.nowMs();
    const slot = new Slot(frame, nowMs, this.sendsFiles);
    const heldSinceMs = this.muting.takeRequest(nowMs);
    this.slots.push(slot);
    this.inFlightBytes += frame.length;
    this.turn.noteTaken();
    if (this.pipeline !== undefined && this.options.gathered.takes(frame.length)) this.gather(slot, heldSinceMs);
    else this.start(slot, heldSinceMs);
  }

  /** Lets a request wait briefly, so that it starts together with those of other connections. */
  private gather(slot: Slot, heldSinceMs: number): void {
    this.options.gathered.add(slot.frame.length, () => this.start(slot, heldSinceMs));
  }

  private start(slot: Slot, heldSinceMs: number): void {
    this.heldSinceMs = heldSinceMs;
    let answer: Promise<Piece[] | null>;
    try {
      answer = this.options.handle(slot.frame, this, slot);
    } catch (error) {
      answer = Promise.reject(error instanceof Error ? error : new Error(String(error)));
    }
    this.heldSinceMs = 0;
    answer.then(
      (chunks) => {
        slot.done = true;
        slot.answer = chunks;
        if (this.closed) slot.giveBack();
        else this.flush();
      },
      (error: unknown) => {
        slot.giveBack();
        this.close(error instanceof Error ? error.message : String(error), "refused_request");
      },
    );
  }

  /** Sends the responses whose turn it is, in one write. */
  private flush(): void {
    if (this.closed || this.slots[0]?.done !== true) return;
    let sent = 0;
    let freed = 0;
    while (sent < this.slots.length && this.slots[sent]!.done) {
      const slot = this.slots[sent++]!;
      freed += slot.frame.length;
      if (slot.answer === null) slot.giveBack();
      else this.write(slot.answer, slot);
      // A watched response keeps its slot, which must not keep the records.
      slot.answer = null;
      if (slot.isFrameFree) this.options.memory.give(slot.frame);
    }
    if (this.closed) return;
    if (sent === 1) this.slots.shift();
    else this.slots.splice(0, sent);
    this.inFlightBytes -= freed;
    assert(this.inFlightBytes >= 0, "the memory of a request is released twice");
    this.waitsForDrain = this.isFull();
    this.ending.afterAnswer();
    if (!this.ending.isEnding) this.pump();
  }

  /** Whether the client has to read before its next request is handed over. */
  private isFull(): boolean {
    const { socket, sendQueue } = this;
    if (sendQueue?.isBusy) return true;
    return socket.writableLength > this.options.limits.maxUnsentBytes && socket.writableNeedDrain;
  }

  /** With TLS, a file is read part by part, when its turn has come: the bytes are then in the cache, and take little memory. */
  private readonly sendsFiles = (): boolean =>
    isSecure(this.socket) || (descriptorOf(this.socket) !== undefined && systemCalls() !== undefined);

  private makeSendQueue(): SendQueue {
    return new SendQueue({
      socket: this.socket,
      memory: this.options.memory,
      sendFile: systemCalls()?.sendFile,
      moved: () => (this.lastWrittenMs = this.options.nowMs()),
      emptied: () => {
        this.waitsForDrain = this.isFull();
        if (this.ending.isEnding) this.ending.afterAnswer();
        else this.pump();
      },
      failed: (reason) => this.close(reason),
    });
  }

  /** Lets responses that become ready together share a write, since each write also wakes the client. */
  private cork(): void {
    if (this.isCorked) return;
    this.isCorked = true;
    this.socket.cork();
    process.nextTick(() => {
      this.isCorked = false;
      this.socket.uncork();
      this.sendQueue?.advance();
      this.account();
    });
  }

  private write(answer: Piece[], slot: Slot): void {
    const pieces = framed(answer);
    if (this.slots.length > 1 || pieces.length > 1 || this.sendQueue?.isBusy) this.cork();
    let hasFileRange = false;
    for (const piece of pieces) {
      this.bytesOut += piece.length;
      hasFileRange ||= piece instanceof FileRange;
    }
    if (this.sendQueue?.isBusy || hasFileRange) {
      // `acceptsFileRanges` said that ranges of files cannot be sent here; the handler ignored it.
      if (!this.sendsFiles()) return this.close("file ranges cannot be sent on this connection");
      this.sendQueue ??= this.makeSendQueue();
      this.lentSlots.add(slot);
      return this.sendQueue.push(pieces, () => this.left(slot));
    }
    const chunks = pieces as Uint8Array[];
    const last = chunks.length - 1;
    for (let i = 0; i <= last; i++) {
      const chunk = chunks[i]!;
      if (i === last && last > 0 && !slot.isEmpty) this.socket.write(chunk, () => this.left(slot));
      else this.socket.write(chunk);
    }
    // `framed` has copied a single chunk.
    if (last === 0 || slot.isEmpty) slot.giveBack();
    else this.lentSlots.add(slot);
  }

  /** Gives a slot's memory back when its response has been sent. */
  private left(slot: Slot): void {
    this.lentSlots.delete(slot);
    slot.giveBack();
  }

  /** Pauses or resumes the reading of the socket. */
  private update(): void {
    if (this.closed || this.ending.lingers) return;
    const { limits, budget } = this.options;
    const { frameLength } = this.reader;
    const isHeldUp = this.ending.isEnding || this.ready !== undefined || this.muting.isMuted || this.waitsForDrain;
    // After a request that must run alone, only a small one is read ahead. A disconnect is noticed only while reading.
    const mayReadAhead = this.slots.length === 0 || this.pipeline !== undefined || frameLength <= SMALL_REQUEST_BYTES;
    // A request that has begun to arrive may exceed the limit of bytes.
    const hasRoomForBytes = this.inFlightBytes < limits.maxInFlightBytes || frameLength > 0;
    const wants = !isHeldUp && mayReadAhead && this.slots.length < limits.maxInFlight && hasRoomForBytes;
    if (wants && !this.waitsForBudget) this.waitsForBudget = !budget.mayRead(this, frameLength);
    const reading = wants && !this.waitsForBudget;
    if (reading === this.reading) return;
    this.reading = reading;
    if (reading) {
      this.lastReadMs = this.readSinceMs = this.options.nowMs();
      this.socket.resume();
    } else this.socket.pause();
  }

  /** Releases everything that the connection holds, after its socket has closed. */
  private gone(): void {
    // The handler gets the accepted requests before it hears of the end.
    if (this.slots.length > 0) this.options.gathered.startAll();
    if (this.closed) return;
    this.life = "closed";
    this.muting.stop();
    this.inFlightBytes = 0;
    this.ready = undefined;
    this.reader.close();
    // Requests still in the handler give their memory back when it answers.
    for (const slot of this.slots.splice(0)) if (slot.done) slot.giveBack();
    // The socket is closed, so it no longer reads this memory.
    for (const slot of this.lentSlots.values()) slot.giveBack();
    this.lentSlots.clear();
    this.sendQueue?.close();
    this.options.budget.leave(this);
    this.abort?.abort();
    const { reason, endedBy } = this.ending.gone();
    this.options.closed(this, reason, endedBy);
    this.ending.settle();
  }
}
