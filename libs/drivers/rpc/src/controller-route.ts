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
]);

/**
 * The service of the active controller. Unary calls go to the last controller that answered as active, follow the leader in
 * NOT_CONTROLLER replies, and try the other voters while one cannot be reached, until the call's deadline. Then they return the
 * last NOT_CONTROLLER reply, or reject with PeerUnavailable. A `handle` that may have arrived is not repeated. Any voter can
 * serve a metadata stream.
 */
export function followController(options: ControllerRouteOptions): Service<typeof ControllerDefinition> {
  const { voters: given } = options;
  const votersNow = typeof given === "function" ? given : () => given;
  let active: NodeId = NO_NODE;

  function nextVoter(voter: NodeId, voters: readonly NodeId[]): NodeId {
    return voters[(voters.indexOf(voter) + 1) % voters.length]!;
  }

  async function call(method: Method, request: unknown, context: CallContext): Promise<unknown> {
    if (votersNow().length === 0) throw noVoters();
    const start = options.monotonicMs();
    const timeoutMs = context.deadlineMs > 0 ? context.deadlineMs : (options.timeoutMs ?? 10_000);
    let target = active !== NO_NODE ? active : (options.preferred ?? votersNow()[0]!);
    let pauses = 0;
    let failedInARow = 0;
    let reasons: string[] = [];
    for (;;) {
      const leftMs = Math.max(1, timeoutMs - (options.monotonicMs() - start));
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

  return serviceOf(ControllerDefinition, (method) =>
    method.serverStream
      ? (request, context) => watch(method, request, context)
      : (request, context) => call(method, request, context),
  );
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
