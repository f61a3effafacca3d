// The work of `moldau recover-quorum`. `lost-majority.ts` in `libs/cores/raft` decides, and explains why that is safe.
import type { NodeId } from "@moldau/base";
import type { VoterStatus } from "@moldau/contracts";
import { tooOldText } from "@moldau/metadata";
import { type MajorityPlan, planMajority, strandedBrokers, type VoterReport } from "@moldau/raft";
import { noContext, type Peers } from "@moldau/rpc";

const CALL_TIMEOUT_MS = 10_000;

export interface MajorityRecovery {
  readonly peers: Pick<Peers, "quorum">;
  /** The controller in whose name the calls are made. */
  readonly callerNodeId: NodeId;
  readonly voterIds: readonly NodeId[];
}

export interface InspectedQuorum {
  readonly statuses: readonly VoterStatus[];
  /** Why each of the other voters has not reported. */
  readonly failures: ReadonlyMap<NodeId, string>;
  readonly plan: MajorityPlan;
  /** The running brokers, and those of them that have applied metadata which the plan gives up. */
  readonly brokers: { readonly known: readonly NodeId[]; readonly stranded: readonly NodeId[] };
}

/** Requests the status of every voter, and plans the recovery. It changes nothing. */
export async function inspectQuorum(recovery: MajorityRecovery, lostIds: readonly NodeId[]): Promise<InspectedQuorum> {
  const { peers, callerNodeId, voterIds } = recovery;
  const call = { ...noContext, callerNodeId, deadlineMs: CALL_TIMEOUT_MS };
  const statuses: (VoterStatus & VoterReport)[] = [];
  const failures = new Map<NodeId, string>();
  await Promise.all(
    voterIds.map(async (id) => {
      try {
        const status = await peers.quorum(id).inspectVoter({}, call);
        const { nodeId, identity } = status;
        if (nodeId !== id) failures.set(id, `its address belongs to node ${nodeId}`);
        else if (identity === undefined) failures.set(id, tooOldText("It"));
        else statuses.push({ ...status, identity });
      } catch (error) {
        failures.set(id, (error as Error).message);
      }
    }),
  );
  const plan = planMajority({ voterIds, reports: statuses, lostIds });
  const applied = statuses.flatMap(({ waiting }) => waiting?.brokers ?? []);
  const known = [...new Set(applied.map(({ nodeId }) => nodeId))].sort((a, b) => a - b);
  const stranded = plan.kind === "reinstate" ? strandedBrokers(plan.source, applied) : [];
  return { statuses, failures, plan, brokers: { known, stranded } };
}

/** Lets a voter vote again. Returns false if it has another disk than at the inspection. */
export async function reinstateVoter({ peers, callerNodeId }: MajorityRecovery, voter: VoterStatus): Promise<boolean> {
  const call = { ...noContext, callerNodeId, deadlineMs: CALL_TIMEOUT_MS };
  const status = await peers.quorum(voter.nodeId).reinstateVoter({ directoryId: voter.directoryId }, call);
  return status.directoryId === voter.directoryId && !status.isRecovering;
}
