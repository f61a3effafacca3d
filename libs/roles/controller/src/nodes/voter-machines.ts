import type { NodeId } from "@moldau/base";

// Voters on one machine fail together: two of three there, and its loss stops the cluster's metadata. A machine is known by the address at
// which the other controllers reach it, like those of brokers (`libs/cores/control`, placement.ts).

export interface VoterPlace {
  readonly id: NodeId;
  readonly host: string;
}

/** With this many machines or more, one voter on each is enough to survive the loss of any. */
const MACHINES_ENOUGH = 3;

/**
 * Whether a controller that decides by itself should vote: not beside another voter of its machine, if the quorum has three machines. Of
 * those that vote already, the leader stays, or else the lowest id.
 */
export function shouldVote(self: VoterPlace, voters: readonly VoterPlace[], leaderId: NodeId): boolean {
  const beside = voters.filter(({ id, host }) => id !== self.id && host === self.host);
  const machines = new Set([self, ...voters].map(({ host }) => host));
  if (beside.length === 0 || machines.size < MACHINES_ENOUGH) return true;
  if (!voters.some(({ id }) => id === self.id)) return false;
  if (self.id === leaderId) return true;
  return beside.every(({ id }) => id > self.id && id !== leaderId);
}

/** Why the voters that an operator has listed fail together although there are several machines; undefined if they do not. */
export function sharedMachine(voters: readonly VoterPlace[]): string | undefined {
  const hosts = new Set(voters.map(({ host }) => host));
  const on = (machine: string) => voters.filter(({ host }) => host === machine).map(({ id }) => id);
  const host = [...hosts].find((each) => on(each).length > 1);
  if (hosts.size < 2 || host === undefined) return undefined;
  return (
    `voters ${on(host).join(" and ")} of the metadata quorum share the machine ${host}, so they fail together: ` +
    "run each voter on a separate machine"
  );
}
