import type { Socket } from "node:net";
import type { SecureContext } from "node:tls";
import type { Arrived, StreamReader } from "../frame-reader";
import { AcceptedTlsSocket, type DirectReads, TLS_ERROR_EVENT } from "../node-internals";

/** Up to this size pieces of a response are joined, so that they share TLS records and system calls. */
const JOIN_BYTES = 16 * 1024;
/**
 * Longer responses are encrypted this much at a time, each part when the system has taken the one before it: so only this much lies in
 * memory twice, and other connections get their turn.
 */
const SLICE_BYTES = 512 * 1024;

export interface SecureSocketOptions {
  readonly context: SecureContext;
  /** Whether the client is asked for a certificate, and whether the handshake fails if it has none. */
  readonly requestCert: boolean;
  readonly requireCert: boolean;
}

type Done = (error?: Error | null) => void;
type Chunk = { chunk: Uint8Array; encoding: BufferEncoding };

/** Where decrypted bytes go. */
interface Target {
  reader?: StreamReader;
  read?: (arrived: Arrived) => boolean;
}

/**
 * Receives the first bytes after the handshake, because Node requests that memory before there is a reader. It is free after each
 * read.
 */
const early = Buffer.allocUnsafeSlow(64 * 1024);

/** The server's side of TLS over an accepted connection. Where it can, it decrypts straight into the memory of its requests. */
export class SecureSocket extends AcceptedTlsSocket {
  private readonly target: Target;
  /** A stream has one write in progress at a time. */
  private writeDone: Done | undefined;

  /** `first` are bytes that were already read from `accepted`. */
  constructor(accepted: Socket, first: Uint8Array, { context, requestCert, requireCert }: SecureSocketOptions) {
    const target: Target = {};
    const reads: DirectReads = {
      buffer: () => target.reader?.space() ?? early,
      callback: (bytes, buffer) => arrived(target, bytes, buffer),
    };
    super(accepted, first, { secureContext: context, requestCert, rejectUnauthorized: requireCert }, reads);
    this.target = target;
  }

  /** From now on decrypted bytes go to `reader`; `read` is called after each read, as by `readInto`. */
  readInto(reader: StreamReader, read: (arrived: Arrived) => boolean): this {
    Object.assign(this.target, { reader, read });
    this.on(TLS_ERROR_EVENT, (error: Error) => this.destroy(error));
    if (this.hasDirectReads) return this;
    return this.on("data", (chunk: Buffer) => {
      if (!read(chunk)) this.pause();
    });
  }

  override _write(chunk: Uint8Array, _encoding: BufferEncoding, done: Done): void {
    if (chunk.length > SLICE_BYTES) return this.writeAll([chunk], done);
    this.writeDone = done;
    super._write(chunk, "buffer" as BufferEncoding, this.onWritten);
  }

  private readonly onWritten: Done = (error) => {
    this.writeDone!(error);
    if (!error) this.emit("written");
  };

  override _writev(chunks: Chunk[], done: Done): void {
    this.writeAll(joined(chunks), done);
  }

  /** Writes the pieces in slices, each after the system has taken the one before, and then calls `done`. */
  private writeAll(pieces: readonly Uint8Array[], done: Done): void {
    let next = 0;
    let position = 0;
    // A write that the system takes at once calls back before it returns, so a loop avoids deep recursion.
    let isInLoop = false;
    let isTaken = true;
    const advance: Done = (error) => {
      if (error) return done(error);
      isTaken = true;
      if (isInLoop) return;
      isInLoop = true;
      while (isTaken && next < pieces.length) {
        const piece = pieces[next]!;
        const slice = piece.subarray(position, position + SLICE_BYTES);
        position += slice.length;
        if (position === piece.length) {
          next++;
          position = 0;
        }
        isTaken = false;
        super._write(slice, "buffer" as BufferEncoding, advance);
      }
      isInLoop = false;
      if (isTaken) {
        done();
        this.emit("written");
      }
    };
    advance();
  }
}

function arrived({ read }: Target, bytes: number, buffer: Uint8Array): boolean {
  return read !== undefined && read(buffer === early ? early.subarray(0, bytes) : bytes);
}

/** Joins adjacent small chunks. */
function joined(chunks: readonly Chunk[]): Uint8Array[] {
  const pieces: Uint8Array[] = [];
  let small: Uint8Array[] = [];
  let smallBytes = 0;
  const flush = () => {
    if (small.length > 0) pieces.push(small.length === 1 ? small[0]! : Buffer.concat(small, smallBytes));
    small = [];
    smallBytes = 0;
  };
  for (const { chunk } of chunks) {
    if (chunk.length > JOIN_BYTES) {
      flush();
      pieces.push(chunk);
      continue;
    }
    small.push(chunk);
    smallBytes += chunk.length;
    if (smallBytes >= SLICE_BYTES) flush();
  }
  flush();
  return pieces;
}
