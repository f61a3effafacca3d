import { closeSync, constants } from "node:fs";
import { createRequire } from "node:module";
import type Koffi from "koffi";

/**
 * Sends bytes of a file to a socket inside the kernel, without a copy in this process. Returns how many bytes the socket took, 0
 * at the end of the file, "full" if the socket has no room. Throws an Error with the system's `code`. Source: sendfile(2).
 */
export type SendFile = (socket: number, file: number, position: number, length: number) => number | "full";

/** The descriptors of a pipe(7). Neither end blocks. */
export interface KernelPipe {
  readonly readEnd: number;
  readonly writeEnd: number;
}

/** System calls on sockets that Node does not offer. Sockets and files are given by their descriptors. */
export interface SystemCalls {
  readonly sendFile: SendFile;
  /** Like `sendFile`, for bytes that wait in the socket for those that follow, to share a packet. Source: send(2), MSG_MORE. */
  sendAhead(socket: number, bytes: Uint8Array): number | "full";
  /** Like `sendFile`, from a socket to memory. The bytes stay in the socket for its next read. Source: recv(2), MSG_PEEK. */
  peek(socket: number, into: Uint8Array): number | "full";
  /** Sets the size of a socket's buffer; the kernel doubles it for its own needs. Source: socket(7), SO_SNDBUF, SO_RCVBUF. */
  setBuffer(socket: number, which: "send" | "receive", sizeBytes: number): void;
  /** The bytes in the send buffer of a socket; 0 if they cannot be counted. Source: tcp(7), SIOCOUTQ. */
  unacknowledgedBytes(socket: number): number;
  /** Like `sendFile`, from a socket to a pipe or from a pipe to a socket. "full" also if `from` has nothing. Source: splice(2). */
  splice(from: number, to: number, length: number): number | "full";
  /** Returns undefined if the system rejects a pipe of that size. */
  openPipe(sizeBytes: number): KernelPipe | undefined;
  /** Returns whether the pipe had room. */
  writeByte(pipe: KernelPipe, byte: Uint8Array): boolean;
  isEmpty(pipe: KernelPipe): boolean;
}

/** Undefined until the first call, and null if the calls are not available. */
let known: SystemCalls | null | undefined;

/**
 * Loads koffi on the first call (about 10 ms). Undefined on systems where these calls are not known to work: not Linux, 32 bits,
 * or no prebuilt koffi.
 */
export function systemCalls(): SystemCalls | undefined {
  known ??= load() ?? null;
  return known ?? undefined;
}

const SOL_SOCKET = 1;
const options = { send: 7, receive: 8 };
const O_CLOEXEC = 0x80000;
const F_SETPIPE_SZ = 1031;
const FIONREAD = 0x541b;
const SIOCOUTQ = 0x5411;
const MSG_PEEK = 2;
const MSG_MORE = 0x8000;
const SPLICE_F_NONBLOCK = 2;

function load(): SystemCalls | undefined {
  // Other systems have other parameters, constants, or offsets of 32 bits.
  if (process.platform !== "linux" || !(process.arch === "x64" || process.arch === "arm64")) return undefined;
  try {
    const koffi = createRequire(__filename)("koffi") as typeof Koffi;
    const libc = koffi.load(null);
    const sendFile = libc.func("int64_t sendfile(int out, int in, void *offset, size_t count)");
    const send = libc.func("int64_t send(int socket, void *bytes, size_t count, int flags)");
    const receive = libc.func("int64_t recv(int socket, void *bytes, size_t count, int flags)");
    const setOption = libc.func("int setsockopt(int socket, int level, int name, void *value, uint32_t length)");
    const splice = libc.func("int64_t splice(int in, void *inAt, int out, void *outAt, size_t count, uint32_t flags)");
    const pipe = libc.func("int pipe2(void *ends, int flags)");
    const write = libc.func("int64_t write(int out, void *bytes, size_t count)");
    const fcntl = libc.func("int fcntl(int file, int command, ...)");
    const ioctl = libc.func("int ioctl(int file, unsigned long request, ...)");
    const value = new Int32Array(1);
    const offset = new BigInt64Array(1);
    const transfer = transferBy(koffi);
    return {
      sendFile(socket, file, position, length) {
        offset[0] = BigInt(position);
        return transfer("sendfile", () => sendFile(socket, file, offset, length));
      },
      sendAhead: (socket, bytes) => transfer("send", () => send(socket, bytes, bytes.length, MSG_MORE)),
      peek: (socket, into) => transfer("recv", () => receive(socket, into, into.length, MSG_PEEK)),
      splice: (from, to, length) => transfer("splice", () => splice(from, null, to, null, length, SPLICE_F_NONBLOCK)),
      openPipe(sizeBytes) {
        const ends = new Int32Array(2);
        if (pipe(ends, constants.O_NONBLOCK | O_CLOEXEC) !== 0) return undefined;
        if (fcntl(ends[0], F_SETPIPE_SZ, "int", sizeBytes) >= 0) return { readEnd: ends[0]!, writeEnd: ends[1]! };
        for (const end of ends) closeSync(end);
        return undefined;
      },
      writeByte: ({ writeEnd }, byte) => write(writeEnd, byte, 1) === 1,
      isEmpty: ({ readEnd }) => ioctl(readEnd, FIONREAD, "void *", value) === 0 && value[0] === 0,
      unacknowledgedBytes: (socket) => (ioctl(socket, SIOCOUTQ, "void *", value) === 0 ? value[0]! : 0),
      setBuffer(socket, which, sizeBytes) {
        value[0] = sizeBytes;
        // A failure is ignored: only speed depends on the size.
        setOption(socket, SOL_SOCKET, options[which], value, value.byteLength);
      },
    };
  } catch {
    // There is no prebuilt binary for this system: files are read and written, and buffers keep the system's size.
    return undefined;
  }
}

/** Makes a call that moves bytes, and turns its `errno` into the results of `SendFile`. */
function transferBy(koffi: typeof Koffi): (syscall: string, call: () => unknown) => number | "full" {
  const { EAGAIN, EINTR } = koffi.os.errno;
  const names = new Map(Object.entries(koffi.os.errno).map(([name, code]) => [code, name]));
  return (syscall, call) => {
    for (;;) {
      const took = Number(call());
      if (took >= 0) return took;
      const errno = koffi.errno();
      if (errno === EAGAIN) return "full";
      if (errno === EINTR) continue;
      const code = names.get(errno) ?? `errno ${errno}`;
      throw Object.assign(new Error(`${code}: ${syscall}`), { code, errno: -errno, syscall });
    }
  };
}
