import { KafkaError } from "@moldau/base";
import type { Caller } from "../caller";
import type { ClusterView } from "./cluster-view";

interface Subscriber {
  readonly subscribedTopicNames: readonly string[];
}

interface Heartbeat {
  readonly caller: Pick<Caller, "tenant">;
  readonly body: { readonly subscribedTopicNames: readonly string[] | null };
}

/**
 * Fences a tenant's member whose subscription refers to an alias that has changed. Clients send their subscription only when it
 * changes and when they join, so only fencing makes the member send it again.
 */
export function outdatedSubscription(
  cluster: ClusterView,
  member: Subscriber | undefined,
  { caller, body }: Heartbeat,
) {
  if (member === undefined || caller.tenant === undefined || body.subscribedTopicNames !== null) return undefined;
  if (!cluster.isOutdated?.(member.subscribedTopicNames, caller.tenant)) return undefined;
  const errorMessage = "An alias in the member's subscription was added or removed. It must join again.";
  return { errorCode: KafkaError.FENCED_MEMBER_EPOCH, errorMessage };
}
