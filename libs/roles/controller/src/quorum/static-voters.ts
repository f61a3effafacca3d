import { ZERO_UUID } from "@moldau/base";
import { configurationOf, type RaftState, type Voter } from "@moldau/raft";
import { type ControllerAddresses, QUORUM_LISTENER } from "./addresses";

/**
 * Returns the static voters as dynamic ones, which have a directory id and an address (KIP-853), or the reason why they cannot be
 * converted yet. Only the leader learns the directory ids of the other voters.
 */
export function asDynamicVoters(
  state: RaftState,
  leader: Extract<RaftState["role"], { kind: "leader" }>,
  addresses: ControllerAddresses,
): { voters: Voter[] } | { obstacle: string } {
  const voters: Voter[] = [];
  for (const { id } of configurationOf(state).voters) {
    const progress = leader.progress.get(id);
    const directoryId = id === state.nodeId ? state.directoryId : progress?.directoryId;
    if (directoryId === undefined || directoryId === ZERO_UUID || progress?.recovering === true) {
      return { obstacle: `controller ${id} has not sent a message yet, so the id of its directory is unknown` };
    }
    const address = addresses.of(id);
    if (address === undefined || address.port === 0) return { obstacle: `the address of controller ${id} is unknown` };
    voters.push({ id, directoryId, endpoints: [{ name: QUORUM_LISTENER, host: address.host, port: address.port }] });
  }
  return { voters };
}
