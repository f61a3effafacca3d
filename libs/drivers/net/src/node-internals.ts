// This package's uses of the private parts of Node's sockets; a lint rule rejects their names in other files. Each function checks that
// its parts exist, and otherwise tells its caller to use the public API. `node-internals.spec.ts` fails on a version of Node that lacks one.
// Sources: lib/net.js and lib/internal/tls/wrap.js of Node.
import { type Server as NetServer, Socket } from "node:net";
import { createSecureContext, type SecureContext, type Server, TLSSocket, type TLSSocketOptions } from "node:tls";
import { isNode } from "./runtime";

/** What lies below a socket. */
interface Handle {
  /** Bytes that the system has not taken yet. */
  writeQueueSize?: number;
  fd?: number;
  onread?: () => void;
  useUserBuffer?(buffer: Uint8Array): void;
  readStart?(): void;
  readStop?(): void;
  /** The handle of the connection below a TLS handle. */
  _parent?: Handle;
  /** Passes encrypted bytes to a TLS handle as if they had arrived. */
  receive?(bytes: Uint8Array): void;
  /** Returns what is wrong with the peer's certificate. Only a TLS handle has this method. */
  verifyError?(): { code: string } | null | undefined;
}

interface SocketInternals {
  _handle?: Handle | null;
  _tlsOptions?: { handle?: Handle };
  _wrapHandle?(wrap: unknown, handle: unknown, hasActiveWrite: boolean): unknown;
}

/** Node's option `onread`, which it offers only for sockets that the program connects itself. */
export interface DirectReads {
  /** Returns the memory for the next read. */
  buffer(): Uint8Array;
  /** Called after each read. If it returns false, reading stops as with `pause()`. */
  callback(bytes: number, buffer: Uint8Array): boolean;
}

/** The event by which a TLS socket reports errors until a `tls.Server` has passed it on. It never fires in other runtimes. */
export const TLS_ERROR_EVENT = "_tlsError";

/** The most that TLS passes on to the system at a time: ten buffers of 16 KB. Source: TLSWrap::EncOut. */
const TLS_WRITE_BYTES = 160 * 1024;
const noRoom = new Uint8Array(0);

const internalsOf = (socket: Socket): SocketInternals => socket as SocketInternals;

/** Returns undefined if the socket is closed, or if the runtime does not have Node's handles. */
function handleOf(socket: Socket): Handle | undefined {
  return isNode ? (internalsOf(socket)._handle ?? undefined) : undefined;
}

let hasWarned = false;

/** Warns once in a process. Bun and Deno always get the public API, so only Node can lack a part. */
function warnOfMissingParts(): void {
  if (!isNode || hasWarned) return;
  hasWarned = true;
  process.emitWarning(
    `Node ${process.versions.node} lacks private parts of sockets that Moldau uses, so connections take more CPU time and memory. ` +
      "Use a version of Node that Moldau supports.",
    { code: "MOLDAU_PUBLIC_SOCKET_API" },
  );
}

/** Warns if the connections of a listening server cannot have direct reads. Their handles are of the same class as the server's. */
export function checkListener(listener: NetServer): void {
  if ((listener as SocketInternals)._handle?.useUserBuffer === undefined) warnOfMissingParts();
}

/** The system's descriptor of a socket. Undefined if the socket is closed, and on Windows. */
export function rawDescriptorOf(socket: Socket): number | undefined {
  const descriptor = handleOf(socket)?.fd;
  return descriptor !== undefined && descriptor >= 0 ? descriptor : undefined;
}

/** Written bytes that the system has not taken yet. Unlike the socket's own counters, it falls while a long write is in progress. */
export function queuedInHandle(socket: Socket): number {
  const handle = handleOf(socket);
  const queued = handle?.writeQueueSize ?? 0;
  const below = handle?._parent?.writeQueueSize;
  // TLS counts what it has passed on until all of that is taken.
  return below === undefined ? queued : Math.max(0, queued - TLS_WRITE_BYTES) + below;
}

/** Takes the handle out of an accepted socket, for a new socket with other options. The accepted one is of no use afterwards. */
function takeHandle(accepted: Socket): Handle | undefined {
  const handle = handleOf(accepted);
  if (handle?.useUserBuffer === undefined) return undefined;
  internalsOf(accepted)._handle = null;
  accepted.destroy();
  return handle;
}

/** Returns a socket that replaces a plaintext one, or undefined if that one has to stay. */
export function withDirectReads(accepted: Socket, onread: DirectReads): Socket | undefined {
  const handle = takeHandle(accepted);
  return handle && new Socket({ handle, onread } as unknown as ConstructorParameters<typeof Socket>[0]);
}

/** The keys under which a socket stores its option `onread`; undefined for each that is missing. */
function onreadKeysOf(socket: Socket): (symbol | undefined)[] {
  const symbols = Object.getOwnPropertySymbols(socket);
  return ["kBuffer", "kBufferGen", "kBufferCb"].map((name) => symbols.find(({ description }) => description === name));
}

/** Gives an established TLS socket direct reads, as `initSocketHandle` does. Returns false if it cannot, or if bytes are buffered. */
export function decryptDirectly(socket: Socket, reads: DirectReads): boolean {
  const handle = handleOf(socket);
  const [buffer, nextBuffer, callback] = onreadKeysOf(socket);
  if (!buffer || !nextBuffer || !callback || !handle?.useUserBuffer || socket.readableLength > 0) return false;
  const first = reads.buffer();
  Object.assign(socket, { [buffer]: first, [nextBuffer]: reads.buffer, [callback]: reads.callback });
  handle.useUserBuffer(first);
  socket.resume();
  return true;
}

/**
 * Calls `readable` while bytes wait in a socket, until it calls `stop`. Nothing is read, and the socket is then good only for direct reads.
 * Returns false if that is not possible.
 */
export function watchWithoutReading(
  accepted: Socket,
  readable: (descriptor: number, stop: () => void) => void,
): boolean {
  const handle = handleOf(accepted);
  const descriptor = rawDescriptorOf(accepted);
  if (descriptor === undefined || !handle?.useUserBuffer || !handle.readStart || !handle.readStop) return false;
  if (!tlsParts().hasDirectReads) return false;
  // Without room for a read, libuv only reports that there is something to read. Source: uv_alloc_cb, UV_ENOBUFS.
  handle.useUserBuffer(noRoom);
  handle.onread = () => readable(descriptor, () => handle.readStop!());
  handle.readStart();
  return true;
}

interface TlsParts {
  readonly hasDirectReads: boolean;
  /** Whether `verificationError` can tell a trusted certificate. The public API of Node cannot. */
  readonly hasVerifyError: boolean;
}

let knownTlsParts: TlsParts | undefined;

/** Examines a socket that never connects. A server calls this when it opens a TLS port, so that no handshake meets a missing part. */
export function tlsParts(): TlsParts {
  return (knownTlsParts ??= isNode ? examineTls() : { hasDirectReads: false, hasVerifyError: false });
}

function examineTls(): TlsParts {
  // Without `ca`, Node would load the public CAs.
  const socket = new TLSSocket(undefined as unknown as Socket, { secureContext: createSecureContext({ ca: [] }) });
  const { _handle: handle, _tlsOptions: options, _wrapHandle: wrapHandle } = internalsOf(socket);
  const parts = [options, wrapHandle, handle?.receive, handle?.useUserBuffer, handle?._parent?.useUserBuffer];
  const found = { hasDirectReads: !parts.includes(undefined), hasVerifyError: handle?.verifyError !== undefined };
  if (!found.hasDirectReads || onreadKeysOf(socket).includes(undefined)) warnOfMissingParts();
  socket.destroy();
  return found;
}

/** The server's side of TLS over an accepted connection, whose handle moves into this socket if it can have direct reads. */
export class AcceptedTlsSocket extends TLSSocket {
  /** If not, decrypted bytes arrive as `data` events. */
  readonly hasDirectReads: boolean;

  /** `first` are bytes that were already read from `accepted`. */
  constructor(accepted: Socket, first: Uint8Array, options: TLSSocketOptions, onread: DirectReads) {
    const handle = tlsParts().hasDirectReads ? takeHandle(accepted) : undefined;
    if (handle === undefined) accepted.unshift(first);
    super(handle ? (undefined as unknown as Socket) : accepted, {
      isServer: true,
      ...options,
      ...(handle && { handle, onread }),
    });
    this.hasDirectReads = handle !== undefined;
    if (handle === undefined) return;
    // Node expects that a socket which is not made from another one has to connect first.
    Object.assign(this, { connecting: false });
    // The owner of this socket adds its listeners first.
    queueMicrotask(() => handleOf(this)?.receive!(first));
  }

  /** Called by Node's constructor. */
  protected _wrapHandle(wrap: unknown, handle: unknown, hasActiveWrite: boolean): unknown {
    const own = internalsOf(this)._tlsOptions?.handle;
    return internalsOf(TLSSocket.prototype)._wrapHandle!.call(this, wrap, own ?? handle, hasActiveWrite);
  }
}

/** OpenSSL's code for what is wrong with the peer's certificate. Node sets `authorized` only for the sockets of a `tls.Server`. */
export function verificationError(socket: TLSSocket): string | undefined {
  const handle = handleOf(socket);
  if (handle?.verifyError !== undefined) return handle.verifyError()?.code;
  return socket.authorized ? undefined : String(socket.authorizationError);
}

/**
 * Returns a function that sets the context of a server's next connections. The public `setSecureContext` is no fallback, because it drops
 * `allowPartialTrustChain`, and would reject the certificates of a trusted intermediate CA.
 * @throws if the runtime stores the context differently
 */
export function contextSetterOf(server: Server): (context: SecureContext) => void {
  if (!("_sharedCreds" in server)) {
    throw new Error(
      `Node certificates do not work with Node ${process.versions.node}; use a version that Moldau supports.`,
    );
  }
  return (context) => void (server._sharedCreds = context);
}
