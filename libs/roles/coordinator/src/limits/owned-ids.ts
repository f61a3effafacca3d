import { countGroups, groupIdsOf } from "@moldau/groups";
import type { GroupShards } from "../groups/group-kind";
import type { TransactionCoordinator } from "../transactions/transaction-coordinator";
import type { IdKind } from "./admission";
import type { OwnedIds } from "./id-counts";
import type { OwnedOffsets } from "./offset-counts";

export function ownedIds(
  groups: GroupShards,
  { shards: transactions }: TransactionCoordinator,
): Record<IdKind, OwnedIds> & { offsets: OwnedOffsets } {
  return {
    *offsets() {
      for (const state of groups.states())
        for (const groupId of state.groupsWithOffsets()) yield [groupId, state.offsetCountOf(groupId)];
    },
    groups: {
      count: () => [...groups.states()].reduce((sum, state) => sum + countGroups(state), 0),
      *all() {
        for (const state of groups.states()) yield* groupIdsOf(state);
      },
    },
    transactionalIds: {
      count: () => [...transactions.states()].reduce((sum, { size }) => sum + size, 0),
      *all() {
        for (const state of transactions.states()) for (const each of state.values()) yield each.transactionalId;
      },
    },
  };
}
