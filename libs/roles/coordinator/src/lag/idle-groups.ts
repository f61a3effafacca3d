// Abandoned groups keep their offsets for days. Measuring all of them would cost far more memory than the groups themselves.
import type { GroupState } from "@moldau/groups";
import type { MetadataImage } from "@moldau/metadata";
import { tenantOwning } from "@moldau/tenants";
import { isRedriveGroup } from "../groups/redrive-groups";
import { partitionsOf } from "../share/share-groups";

interface IdleGroup {
  readonly groupId: string;
  /** Undefined outside the tenants. */
  readonly tenant: string | undefined;
  readonly series: number;
}

/**
 * Chooses the groups without members that are omitted from the metrics, so that the rest have at most `seriesMax` series. Each
 * tenant may use an equal share plus what the others leave, so one tenant's groups do not displace those of another.
 */
export function omittedGroups(
  states: readonly GroupState[],
  image: Pick<MetadataImage, "configs">,
  seriesMax: number,
): Set<string> {
  const demands = new Map<string | undefined, number>();
  for (const { tenant, series } of idleGroups(states, image)) demands.set(tenant, (demands.get(tenant) ?? 0) + series);
  const shares = new Map<string | undefined, number>();
  let rest = seriesMax;
  for (const [tenant, demand] of [...demands].sort(([, a], [, b]) => a - b)) {
    const share = Math.min(demand, rest / (demands.size - shares.size));
    shares.set(tenant, share);
    rest -= share;
  }
  const omitted = new Set<string>();
  if (rest > 0) return omitted;
  for (const { groupId, tenant, series } of idleGroups(states, image)) {
    const share = shares.get(tenant)!;
    if (series > share) omitted.add(groupId);
    else shares.set(tenant, share - series);
  }
  return omitted;
}

function* idleGroups(states: readonly GroupState[], image: Pick<MetadataImage, "configs">): Generator<IdleGroup> {
  for (const state of states) {
    for (const { groupId, members, statePartitions } of state.shareGroups.values()) {
      if (members.size > 0) continue;
      const series = Math.max(1, partitionsOf(statePartitions.initialized).length);
      yield { groupId, tenant: tenantOwning(image, groupId)?.name, series };
    }
    for (const groups of [state.groups, state.consumerGroups, state.streamsGroups]) {
      for (const { groupId, members } of groups.values()) {
        if (members.size > 0 || isRedriveGroup(image, groupId)) continue;
        yield {
          groupId,
          tenant: tenantOwning(image, groupId)?.name,
          series: Math.max(1, state.offsetCountOf(groupId)),
        };
      }
    }
  }
}
