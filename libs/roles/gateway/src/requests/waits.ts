// Notes what a request waits for, so that a delay is not blamed on the gateway. The paths of records note their hops themselves,
// which saves them a promise.
import { NO_NODE, type NodeId } from "@moldau/base";
import type { Phases } from "@moldau/contracts";
import type { RoleContext } from "@moldau/host";
import { Hop, type HopKind, type Hops } from "./hop";

type Context = Pick<RoleContext<"gateway">, "nodeId" | "clock" | "observer" | "activity">;

const ROLES = ["broker", "coordinator", "gateway"] as const;

/** Waits for a reply with the phases of the role that sends it. */
export async function waitForRole<T extends { phases?: Phases | undefined }>(
  call: Hops,
  context: Context,
  { kind, nodeId }: { kind: HopKind; nodeId: NodeId },
  replying: Promise<T>,
): Promise<T> {
  const hop = new Hop(call, context.clock, kind, nodeId);
  const reply = await failing(hop, replying);
  hop.end(reply.phases);
  return reply;
}

/** Waits for what a process says about itself, whatever its roles. */
export function waitForNode<T>(call: Hops, context: Context, nodeId: NodeId, replying: Promise<T>): Promise<T> {
  const hop = new Hop(call, context.clock, roleOf(context, nodeId), nodeId);
  return failing(hop, replying).finally(() => hop.end());
}

/** Waits for the reports of all processes. The one that has responded last is responsible. */
export function waitForAllNodes<T>(call: Hops, context: Context, gathering: Promise<T>): Promise<T> {
  const hop = new Hop(call, context.clock, "gateway", context.nodeId);
  return gathering.finally(() => {
    hop.nodeId = context.activity?.lastAwaitedId ?? context.nodeId;
    hop.kind = roleOf(context, hop.nodeId);
    hop.end();
  });
}

/** Waits for a change that the gateway has requested itself. If the active controller has changed, its election is responsible. */
export function waitForController<T>(call: Hops, { clock, observer }: Context, changing: Promise<T>): Promise<T> {
  const hop = new Hop(call, clock, "controller", observer.leaderId);
  return changing.finally(() => {
    const { leaderId } = observer;
    if (leaderId !== hop.nodeId || leaderId === NO_NODE) hop.foundController(leaderId, 0);
    hop.end();
  });
}

/** Waits for the mirror agent, which in turn waits for the mirror's source. */
export function waitForMirror<T>(call: Hops, { clock, nodeId }: Context, work: Promise<T>): Promise<T> {
  const hop = new Hop(call, clock, "mirror", nodeId);
  return work.finally(() => hop.end());
}

function failing<T>(hop: Hop, work: Promise<T>): Promise<T> {
  return work.catch((error: unknown) => {
    hop.fail(error);
    throw error;
  });
}

/** The metadata list all nodes but controllers. */
function roleOf({ observer }: Context, nodeId: NodeId): HopKind {
  const roles = observer.image.brokers.get(nodeId)?.roles;
  return ROLES.find((role) => roles?.includes(role)) ?? "controller";
}
