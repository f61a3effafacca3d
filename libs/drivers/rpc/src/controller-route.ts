import { randomInt } from "node:crypto";
import { backoffMs, KafkaError, NO_NODE, type NodeId } from "@moldau/base";
import { ControllerDefinition } from "@moldau/contracts";
import { implementationOf, serviceOf, type Implementation, type Method } from "./method";
import { PeerUnavailable, type CallContext, type Service } from "./service";

export interface ControllerRouteOptions {
  /** The voters to ask; may change between calls. Negative ids stand for addresses whose node is not known yet. */
  voters: readonly NodeId[] | (() => readonly NodeId[]);
  /** The service at one voter. */
  at(voter: NodeId): Service<typeof ControllerDefinition>;
  /** The voter to ask first. Default: chosen by `nodeId`, which spreads the watchers over the voters. */
  preferred?: NodeId;
  nodeId: NodeId;
  monotonicMs(): number;
  sleep(ms: number): Promise<void>;
  /** How long a call without a deadline looks for the active controller. */
  timeoutMs?: number;
}

const BACKOFF = { firstMs: 50, maxMs: 500 };
/** No pause is made if less time would be left after it: the attempt would only time out, and might take effect unanswered. */
const ATTEMPT_MIN_MS = 50;
/** An error names this many of the latest reasons. */
const REASONS_MAX = 3;
/** Request ids are random, because all callers share them, also across restarts. */
const REQUEST_ID_MIN = 2 ** 47;

/** Methods that have no further effect if they are repeated. They are sent again even if the first request may have arrived. */
const repeatable: ReadonlySet<string> = new Set([
  "registerNode",
  "heartbeat",
  "alterPartition",
  "assignReplicasToDirs",
  "reportRecordLoss",
  "reportRewinds",
  "allocateProducerIds",
  "divideQuotas",
  "admitConnections",
  "exchangeTenantUsage",
  "recoverReply",
]);

/** Methods whose repetition would report its own first execution as an error, such as TOPIC_ALREADY_EXISTS. */
const recoverable: ReadonlySet<string> = new Set(["handle", "changeMirror", "changeTenant"]);

/**
 * The service of the active controller. Unary calls go to the last controller that answered as active, follow the leader in
 * NOT_CONTROLLER replies, and try the other voters while one cannot be reached, until the call's deadline. Then they return the
 * last NOT_CONTROLLER reply, or reject with PeerUnavailable. A `handle` that may have arrived is not repeated; the active
 * controller is asked for its reply instead. Any voter can serve a metadata stream.
 */
export function followController(options: ControllerRouteOptions): Service<typeof ControllerDefinition> {
  const { voters: given } = options;
  const votersNow = typeof given === "function" ? given : () => given;
  let active: NodeId = NO_NODE;

  function nextVoter(voter: NodeId, voters: readonly NodeId[]): NodeId {
    return voters[(voters.indexOf(voter) + 1) % voters.length]!;
  }

  function timeoutOf({ deadlineMs }: CallContext): number {
    return deadlineMs > 0 ? deadlineMs : (options.timeoutMs ?? 10_000);
  }

  /**
   * A connection is closed when the controller is silent for 1.5 s, but a controller that was only paused still executes the request.
   * Rejects with the failure of that connection if the active controller does not have the reply.
   */
  async function callOrRecover(method: Method, request: object, context: CallContext): Promise<unknown> {
    const endMs = options.monotonicMs() + Math.max(timeoutOf(context), context.recoveryMs ?? 0);
    const requestId = randomInt(REQUEST_ID_MIN, 2 * REQUEST_ID_MIN);
    try {
      // The id comes last, because a decoded request has the property with the value undefined.
      return await call(method, Object.assign({}, request, { requestId }), context);
    } catch (error) {
      const leftMs = endMs - options.monotonicMs();
      const isReplyLost = error instanceof PeerUnavailable && error.mayHaveBeenSent;
      if (!isReplyLost || leftMs < ATTEMPT_MIN_MS || context.signal?.aborted) throw error;
      const recovery = { ...context, deadlineMs: leftMs };
      const recovered = await route.recoverReply({ requestId }, recovery).catch(() => undefined);
      if (recovered?.reply === undefined) throw error;
      return method.reply.decode(recovered.reply);
    }
  }

  async function call(method: Method, request: unknown, context: CallContext): Promise<unknown> {
    if (votersNow().length === 0) throw noVoters();
    const start = options.monotonicMs();
    const timeoutMs = timeoutOf(context);
    let target = active !== NO_NODE ? active : (options.preferred ?? votersNow()[0]!);
    let pauses = 0;
    let failedInARow = 0;
    let reasons: string[] = [];
    for (;;) {
      const attemptStartMs = options.monotonicMs();
      const leftMs = Math.max(1, timeoutMs - (attemptStartMs - start));
      // An attempt ends with a NOT_CONTROLLER reply (`refusal`), which may name the leader (`hint`), or with a transport
      // `failure`.
      let refusal: unknown;
      let failure: PeerUnavailable | undefined;
      let hint = NO_NODE;
      try {
        const reply = await service(options.at(target))[method.key]!(request, forwarded(context, leftMs));
        const { errorCode, leaderId } = reply as { errorCode?: number; leaderId?: number };
        if (errorCode !== KafkaError.NOT_CONTROLLER) {
          active = target;
          context.onActiveController?.(target, options.monotonicMs() - attemptStartMs);
          return reply;
        }
        refusal = reply;
        hint = leaderId ?? NO_NODE;
      } catch (error) {
        if (!(error instanceof PeerUnavailable)) throw error;
        // The last attempt may fail only because little time was left, so the earlier reasons are named too.
        reasons = [error.message, ...reasons.filter((each) => each !== error.message)].slice(0, REASONS_MAX);
        failure = new PeerUnavailable(reasons.join("; before that: "), error.mayHaveBeenSent);
        if (error.mayHaveBeenSent && !repeatable.has(method.key)) throw failure;
      }
      if (active === target) active = NO_NODE;
      failedInARow++;
      const voters = votersNow();
      const hinted = hint !== target && voters.includes(hint);
      target = hinted ? hint : nextVoter(target, voters);
      // The first hint is followed at once. Without one, all voters are tried before each pause.
      const pause = hinted ? failedInARow > voters.length : failedInARow % voters.length === 0;
      const spentMs = options.monotonicMs() - start;
      const pauseMs = pause ? backoffMs(BACKOFF, pauses++, Math.random()) : 0;
      if (spentMs + (pause ? pauseMs + ATTEMPT_MIN_MS : 0) >= timeoutMs) {
        if (failure !== undefined) throw failure;
        return refusal;
      }
      if (pause) {
        await options.sleep(pauseMs);
        if (context.signal?.aborted) {
          if (failure !== undefined) throw failure;
          return refusal;
        }
      }
    }
  }

  let lastWatched: NodeId | undefined;
  async function* watch(method: Method, request: unknown, context: CallContext): AsyncGenerator<unknown> {
    const voters = votersNow();
    if (voters.length === 0) throw noVoters();
    const spread = voters[Math.abs(options.nodeId) % voters.length]!;
    let target = lastWatched ?? options.preferred ?? spread;
    let failure: unknown;
    for (let tried = 0; tried < voters.length; tried++) {
      let begun = false;
      try {
        lastWatched = target;
        for await (const update of service(options.at(target))[method.key]!(
          request,
          context,
        ) as AsyncIterable<unknown>) {
          begun = true;
          yield update;
        }
        lastWatched = nextVoter(target, voters);
        return;
      } catch (error) {
        // The updates that were yielded are applied: only the watcher knows where to continue.
        lastWatched = nextVoter(target, voters);
        if (begun || !(error instanceof PeerUnavailable)) throw error;
        failure = error;
        target = nextVoter(target, voters);
      }
    }
    throw failure;
  }

  const route: Service<typeof ControllerDefinition> = serviceOf(ControllerDefinition, (method) => {
    if (method.serverStream) return (request, context) => watch(method, request, context);
    if (recoverable.has(method.key)) return (request, context) => callOrRecover(method, request as object, context);
    return (request, context) => call(method, request, context);
  });
  return route;
}

function noVoters(): PeerUnavailable {
  return new PeerUnavailable(
    "no controller address is configured: set controller.quorum.voters or controller.quorum.bootstrap.servers",
    false,
  );
}

function service(at: Service<typeof ControllerDefinition>): Implementation {
  return implementationOf(at);
}

function forwarded(context: CallContext, deadlineMs: number): CallContext {
  return {
    traceparent: context.traceparent,
    deadlineMs,
    callerNodeId: context.callerNodeId,
    ...(context.signal !== undefined && { signal: context.signal }),
  };
}
