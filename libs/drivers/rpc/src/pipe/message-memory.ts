// Patches private parts of grpc-js, so that large messages use pooled memory and reach their receiver without detours. This
// matters for pipes: the long-lived gRPC streams that carry all calls between two processes. Each patch first checks that the
// internals look as expected, and throws if an upgrade has changed them.
// A gRPC message begins with a header of five bytes: a flag for compression, and the length.
import type { ClientDuplexStream, ServerDuplexStream } from "@grpc/grpc-js";
import { StreamDecoder } from "@grpc/grpc-js/build/src/stream-decoder";
import { BufferPool } from "@moldau/base";
import type { Outgoing } from "@moldau/contracts";
import { KernelPipes } from "@moldau/net";
import { HEAD_BYTES, LARGE_BYTES, MessageAssembler, messageBuffer } from "./message-assembler";

/** The most idle memory that is kept: about what a few busy pipes use at a time. Unit: bytes. */
const IDLE_BYTES = 16 * 1024 * 1024;
/** Ticks after which half of the idle memory is released: about ten seconds. */
const SHRINK_TICKS = 40;
/** The first byte of a gRPC message that is not compressed. */
const NOT_COMPRESSED = 0;

/**
 * The memory of large messages between processes. grpc-js allocates a new buffer for each, and a fresh buffer of a megabyte costs
 * more than copying into it: page faults, and full garbage collections. As grpc-js has no option for that, the methods that
 * allocate are replaced (1.14). Checks make sure that an upgrade cannot undo this unnoticed.
 */
export const messageMemory = new BufferPool(IDLE_BYTES);

/**
 * Pipes of the operating system, not gRPC streams. A gateway uses them to pass records from a broker's connection to a client's
 * without copying. Linux grants a user 64 pipes of the size that is needed (fs.pipe-user-pages-soft). While slow clients hold all
 * of this pool, the records of others go through memory.
 */
export const kernelPipes = new KernelPipes(24);

let ticks = 0;
/** Call every TICK_MS. */
export function shrinkMessageMemory(): void {
  if (++ticks % SHRINK_TICKS !== 0) return;
  messageMemory.shrink();
  kernelPipes.shrink();
}

interface DecoderInternals {
  maxReadMessageLength: number;
  write(piece: Buffer): Buffer[];
  /** Added by this file. */
  assembler?: MessageAssembler;
  /** How many messages grpc-js has been given to deliver. */
  passedOn?: number;
  /** Gets the messages instead, without their headers. */
  receiver?: ((message: Buffer) => void) | undefined;
}

/** The path from a client's stream to its decoder, once the response has begun. */
interface ClientStreamInternals {
  call?: { call?: { child?: { underlyingCalls?: { call: { child?: { decoder?: DecoderInternals } } }[] } } };
}

interface ServerCallInternals {
  serializeMessage(message: Outgoing): Buffer;
  decoder: DecoderInternals;
}

function changed(what: string): Error {
  return new Error(`this version of @grpc/grpc-js ${what} differently: adapt message-memory.ts`);
}

/** Puts together all messages that this process receives in pooled memory. */
export function poolReceived(): void {
  const prototype = StreamDecoder.prototype as unknown as DecoderInternals;
  // Any limit will do. The probe only shows whether the decoder still keeps it in `maxReadMessageLength`.
  const probeLimit = 7;
  const probe = new StreamDecoder(probeLimit) as unknown as Partial<DecoderInternals>;
  if (typeof prototype.write !== "function" || probe.maxReadMessageLength !== probeLimit)
    throw changed("receives messages");
  prototype.write = function (this: DecoderInternals, piece) {
    this.assembler ??= new MessageAssembler(this.maxReadMessageLength, messageMemory);
    const messages = this.assembler.push(piece);
    let delivered = 0;
    // A compressed message needs grpc-js, and later ones must not overtake it.
    while (this.receiver !== undefined && messages[delivered]?.[0] === NOT_COMPRESSED)
      deliver(this.receiver, messages[delivered++]!);
    if (delivered === messages.length) return NO_MESSAGES;
    this.receiver = undefined;
    this.passedOn = (this.passedOn ?? 0) + messages.length - delivered;
    return messages.slice(delivered);
  };
}

const NO_MESSAGES: Buffer[] = [];

function deliver(receiver: (message: Buffer) => void, message: Buffer): void {
  try {
    receiver(message.subarray(HEAD_BYTES));
  } catch (error) {
    // grpc-js would report a bug of the receiver to the peer, as a message that is too long.
    process.nextTick(() => {
      throw error;
    });
  }
}

/**
 * Like `stream.on("data", receiver)`, for a pipe. For each message, grpc-js pauses and resumes the HTTP/2 stream, and passes the message
 * through several promises and a second stream. A pipe has its own flow control and never pauses, so its messages go from the decoder
 * to `receiver` directly, as soon as grpc-js holds no earlier one.
 */
export function onEachMessage(
  stream: ServerDuplexStream<Buffer, Outgoing> | ClientDuplexStream<Outgoing, Buffer>,
  receiver: (message: Buffer) => void,
): void {
  let received = 0;
  stream.on("data", (message: Buffer) => {
    receiver(message);
    const decoder = "sendMetadata" in stream ? internalsOf(stream).decoder : clientDecoderOf(stream);
    if (++received === decoder.passedOn) decoder.receiver = receiver;
  });
}

function clientDecoderOf(stream: ClientDuplexStream<Outgoing, Buffer>): DecoderInternals {
  const attempts = (stream as ClientStreamInternals).call?.call?.child?.underlyingCalls;
  const decoder = attempts?.at(-1)?.call.child?.decoder;
  if (decoder === undefined) throw changed("keeps the calls of a client");
  return decoder;
}

/**
 * Exempts a served pipe from `poolReceived`. Its messages are requests, whose memory is left to the garbage collector, since an
 * append that timed out may still read it.
 */
export function collectReceived(call: ServerDuplexStream<Buffer, Outgoing>): void {
  const { decoder } = internalsOf(call);
  decoder.assembler = new MessageAssembler(decoder.maxReadMessageLength, undefined);
}

/** Sends on a served pipe from pooled memory; calls `copied` when the message's own memory is no longer read. */
export function poolSent(
  call: ServerDuplexStream<Buffer, Outgoing>,
): (message: Outgoing, copied: (() => void) | undefined) => void {
  const internals = internalsOf(call);
  const outputs = new WeakMap<Outgoing, Buffer>();
  internals.serializeMessage = (message) => {
    const output = messageBuffer(messageMemory, HEAD_BYTES + message.byteLength);
    output[0] = NOT_COMPRESSED;
    output.writeUInt32BE(message.byteLength, 1);
    message.copy(output, HEAD_BYTES);
    if (output.length >= LARGE_BYTES) outputs.set(message, output);
    return output;
  };
  return (message, copied) => {
    if (copied === undefined && HEAD_BYTES + message.byteLength < LARGE_BYTES) {
      call.write(message);
      return;
    }
    call.write(message, () => {
      const output = outputs.get(message);
      if (output !== undefined) messageMemory.give(output);
      copied?.();
    });
  };
}

function internalsOf(call: ServerDuplexStream<Buffer, Outgoing>): ServerCallInternals {
  const internals = (call as unknown as { call?: Partial<ServerCallInternals> }).call;
  if (typeof internals?.serializeMessage !== "function" || typeof internals.decoder?.write !== "function") {
    throw changed("sends messages");
  }
  return internals as ServerCallInternals;
}
