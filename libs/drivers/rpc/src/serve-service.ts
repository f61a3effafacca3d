// Serves the calls of one service: on pipes, as plain unary gRPC calls, and as server streams. `server.ts` accepts their connections.
// A pipe is one long-lived gRPC stream that carries all unary calls of another node as frames. Its bulk lane is an optional
// second connection for the bytes of records. The caller opens it with a ticket that it gets in the stream's metadata.
import { Metadata, status } from "@grpc/grpc-js";
import type {
  sendUnaryData,
  Server,
  ServerDuplexStream,
  ServerUnaryCall,
  ServerWritableStream,
  ServiceDefinition as GrpcService,
  UntypedServiceImplementation,
} from "@grpc/grpc-js";
import type { Outgoing } from "@moldau/contracts";
import { type CallGuard, CallRefused, REFUSED } from "@moldau/node-access";
import type { LaneOffer } from "./bulk/lane-offers";
import { TICKET_KEY } from "./bulk/preface";
import { asSerialized, methodsOf, pipePath, type Method, type ServiceDefinition } from "./method";
import type { PeerStates } from "./peer-states";
import { Bundler, BUNDLES_KEY } from "./pipe/bundles";
import { collectReceived, onEachMessage, poolSent } from "./pipe/message-memory";
import { PipeResponder } from "./pipe/pipe-responder";
import type { OfferedService } from "./registry";
import type { CallContext } from "./service";
import { NODE_ID_KEY, peerMessageLimit, TRACEPARENT_KEY } from "./wire-options";

/** A pipe, as the server needs it for stopping. */
export interface OpenPipe {
  /** Accepts no further request; resolves when those in progress are answered. */
  drain(): Promise<void>;
  /** Resolves when the last reply is sent and the stream is closed. */
  end(): Promise<unknown>;
  readonly queued: PipeResponder["queued"];
  /** The caller's address and port. */
  readonly peer: string;
  /** Call every TICK_MS. `heard`: something arrived on its connection since the last call. */
  tick(heard: boolean, pingTicks: number): void;
}

/** Registers the handlers of a service. Each of its pipes is in `shared.pipes` while it is open. */
export function addService(
  server: Server,
  { definition, implementation }: OfferedService,
  shared: {
    pipes: Set<OpenPipe>;
    callers: PeerStates;
    windowBytes: number;
    /** The gRPC metadata that each caller gets when it opens a pipe. */
    greeting: Metadata;
    /** Checks the calls of a peer; undefined if it has shown no certificate. */
    guardOf(peer: string, definition: ServiceDefinition): CallGuard | undefined;
    offerLane(peer: string, definition: ServiceDefinition): LaneOffer | undefined;
  },
): void {
  const { pipes, callers, windowBytes, greeting, guardOf, offerLane } = shared;
  const grpc: Record<string, GrpcService[string]> = {
    pipe: {
      path: pipePath(definition),
      requestStream: true,
      responseStream: true,
      requestSerialize: asSerialized,
      requestDeserialize: identity,
      responseSerialize: asSerialized,
      responseDeserialize: identity,
    },
  };
  const handlers: UntypedServiceImplementation = {
    pipe: (call: ServerDuplexStream<Buffer, Outgoing>) => {
      const guard = guardOf(call.getPeer(), definition);
      const callerNodeId = guard?.nodeId ?? nodeIdOf(call.metadata);
      const bulk = offerLane(call.getPeer(), definition);
      const metadata = greeting.clone();
      if (bulk !== undefined) metadata.set(TICKET_KEY, bulk.ticket);
      call.sendMetadata(metadata);
      collectReceived(call);
      const bundler = new Bundler(poolSent(call));
      if (call.metadata.get(BUNDLES_KEY).length > 0) bundler.enable(peerMessageLimit(call.metadata));
      const close = (): void => {
        bundler.flush();
        call.end();
      };
      const pipe = new PipeResponder({
        methods: methodsOf(definition),
        implementation,
        transport: { send: bundler.send, close, bulk },
        callerNodeId,
        callerFrameBytesMax: peerMessageLimit(call.metadata),
        windowBytes,
        guard,
      });
      let silent = false;
      const open: OpenPipe = {
        drain: () => pipe.drain(),
        async end() {
          const closed = new Promise((resolve) => call.once("close", resolve));
          // The lane ends first: when the stream ends, the caller gives up the replies whose parcels it has not received.
          await bulk?.lane?.end();
          close();
          return closed;
        },
        get queued() {
          return pipe.queued;
        },
        peer: call.getPeer(),
        tick: (heard, pingTicks) => {
          if (pipe.tick(heard, pingTicks) === silent) return;
          silent = !silent;
          callers.set(callerNodeId, open, silent ? "silent" : "connected");
        },
      };
      const gone = (): void => {
        pipe.closed();
        if (pipes.delete(open)) callers.set(callerNodeId, open, "gone");
      };
      pipes.add(open);
      callers.set(callerNodeId, open, "connected");
      onEachMessage(call, (bytes) => {
        if (silent) {
          silent = false;
          callers.set(callerNodeId, open, "connected");
        }
        pipe.receive(bytes);
      });
      call.on("end", () => {
        bundler.flush();
        gone();
        call.end();
      });
      call.on("error", gone);
      call.on("close", gone);
      call.on("cancelled", gone);
    },
  };
  for (const method of methodsOf(definition)) {
    grpc[method.key] = {
      path: method.path,
      requestStream: false,
      responseStream: method.serverStream,
      requestSerialize: (message: unknown) => asSerialized(method.request.prepare(message)),
      requestDeserialize: (bytes: Buffer) => method.request.decode(bytes),
      responseSerialize: (message: unknown) => asSerialized(method.reply.prepare(message)),
      responseDeserialize: (bytes: Buffer) => method.reply.decode(bytes),
    };
    const invokeFor = (peer: string): Invoke => {
      const guard = guardOf(peer, definition);
      return (request, call) => {
        guard?.check(method.key, request);
        const callerNodeId = guard?.nodeId ?? call.callerNodeId;
        return implementation[method.key]!(request, { ...call, callerNodeId });
      };
    };
    handlers[method.key] = method.serverStream
      ? (call: ServerWritableStream<unknown, unknown>) => void answerStream(call, invokeFor(call.getPeer()))
      : (call: ServerUnaryCall<unknown, unknown>, done: sendUnaryData<unknown>) =>
          answerUnary(call, done, method, invokeFor(call.getPeer()));
  }
  server.addService(grpc, handlers);
}

type Invoke = (request: unknown, call: CallContext) => unknown;

function answerUnary(
  call: ServerUnaryCall<unknown, unknown>,
  done: sendUnaryData<unknown>,
  method: Method,
  invoke: Invoke,
): void {
  const abort = new AbortController();
  call.on("cancelled", () => abort.abort());
  const context = contextOf(call.metadata, call.getDeadline(), abort.signal);
  Promise.resolve()
    .then(() => invoke(call.request, context))
    .then(
      (reply) => done(null, reply),
      (error: unknown) => done(statusOf(error, `${method.key}: `)),
    );
}

/** Sends what the implementation yields, as fast as the caller reads it. */
async function answerStream(call: ServerWritableStream<unknown, unknown>, invoke: Invoke): Promise<void> {
  const abort = new AbortController();
  const gone = new Promise<"gone">((resolve) => {
    const leave = (): void => {
      abort.abort();
      resolve("gone");
    };
    call.on("cancelled", leave);
    call.on("close", leave);
    call.on("error", leave);
  });
  try {
    call.sendMetadata(new Metadata()); // shows the watcher that the call has arrived, before the first update
    const context = contextOf(call.metadata, call.getDeadline(), abort.signal);
    const iterator = (invoke(call.request, context) as AsyncIterable<unknown>)[Symbol.asyncIterator]();
    for (;;) {
      const step = await Promise.race([iterator.next(), gone]);
      if (step === "gone") {
        // Not awaited: a generator that waits for updates returns at the next one, or when it handles the signal.
        iterator.return?.().catch(() => undefined);
        return;
      }
      if (step.done) break;
      if (!call.write(step.value)) {
        await Promise.race([new Promise((resolve) => call.once("drain", resolve)), gone]);
      }
    }
    call.end();
  } catch (error) {
    if (!abort.signal.aborted) call.emit("error", statusOf(error));
  }
}

function statusOf(error: unknown, prefix = ""): { code: status; details: string } {
  if (error instanceof CallRefused) return { code: status.PERMISSION_DENIED, details: REFUSED + error.message };
  return { code: status.INTERNAL, details: prefix + String(error) };
}

function contextOf(metadata: Metadata, deadline: Date | number, signal: AbortSignal): CallContext {
  const until = deadline instanceof Date ? deadline.getTime() : deadline;
  return {
    traceparent: String(metadata.get(TRACEPARENT_KEY)[0] ?? ""),
    deadlineMs: Number.isFinite(until) ? Math.max(1, until - Date.now()) : 0,
    callerNodeId: nodeIdOf(metadata),
    signal,
  };
}

function nodeIdOf(metadata: Metadata): number {
  const id = Number(metadata.get(NODE_ID_KEY)[0] ?? -1);
  return Number.isInteger(id) ? id : -1;
}

const identity = (bytes: Buffer): Buffer => bytes;
