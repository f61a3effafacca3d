import type { NodeId } from "@moldau/base";

// Voters on one machine fail together: if two of three share a machine, its loss stops the metadata quorum. A machine is
// identified by the host at which the other controllers reach it, as for brokers (`libs/cores/control`, placement.ts).

export interface VoterPlace {
  readonly id: NodeId;
  readonly host: string;
}

/** With this many machines or more, one voter on each is enough to survive the loss of any. */
const MACHINES_ENOUGH = 3;

/**
 * Whether a controller that joins automatically should be a voter. With at least three machines, each machine gets one voter. If
 * several controllers on a machine are voters already, the leader stays, or else the one with the lowest id.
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
