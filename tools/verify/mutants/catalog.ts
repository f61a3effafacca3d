import { balancerMutants } from "./catalog/balancer";
import { brokerMutants } from "./catalog/brokers";
import { cacheMutants } from "./catalog/cache";
import { controllerMutants } from "./catalog/controllers";
import { coordinatorMutants } from "./catalog/coordinators";
import { damageMutants } from "./catalog/damage";
import { defaultsMutants } from "./catalog/defaults";
import { gatewayMutants } from "./catalog/gateways";
import { groupMutants } from "./catalog/groups";
import { mirrorMutants } from "./catalog/mirrors";
import { partitionMutants } from "./catalog/partition";
import { queueMutants } from "./catalog/queues";
import { raftMutants } from "./catalog/raft";
import { recoveryMutants } from "./catalog/recovery";
import { shareGroupMutants } from "./catalog/share-groups";
import { replicationMutants } from "./catalog/replication";
import { streamsMutants } from "./catalog/streams";
import { tieringMutants } from "./catalog/tiering";
import { transactionMutants } from "./catalog/transactions";
import type { Mutant } from "./mutant";

export const mutants: readonly Mutant[] = [
  ...raftMutants,
  ...partitionMutants,
  ...controllerMutants,
  ...brokerMutants,
  ...replicationMutants,
  ...coordinatorMutants,
  ...groupMutants,
  ...transactionMutants,
  ...gatewayMutants,
  ...cacheMutants,
  ...shareGroupMutants,
  ...streamsMutants,
  ...queueMutants,
  ...tieringMutants,
  ...recoveryMutants,
  ...balancerMutants,
  ...damageMutants,
  ...defaultsMutants,
  ...mirrorMutants,
];

/** @throws Error with the known names. */
export function mutantOf(name: string): Mutant {
  const found = mutants.find((mutant) => mutant.name === name);
  if (found === undefined) {
    throw new Error(`unknown mutant ${name}; choose from ${mutants.map((mutant) => mutant.name).join(", ")}`);
  }
  return found;
}
