// Whether a controller may create a cluster, and what it reports about empty and unrelated metadata logs.
import type { HealthFinding } from "@moldau/extensions";
import { nameOfQuorumListener, type RoleContext } from "@moldau/host";
import { tooOldText } from "@moldau/metadata";
import { finding } from "@moldau/problems";
import { CREATION_ADVICE, type Quorum } from "./quorum";
import type { QuorumConfig } from "./quorum-config";

/**
 * Whether this controller may create a new cluster if it has no metadata. That takes formatting or a restore, because an empty
 * directory may just be a volume that is not mounted. The exception is the only static voter of a native configuration, so that
 * a single node starts without a further step. Kafka has no such exception, and the users of its files rely on that.
 */
export function mayCreateCluster(
  config: RoleContext["config"],
  { voters, dynamic, isFormatted }: QuorumConfig & { isFormatted: boolean },
): boolean {
  if (isFormatted || config.string("moldau.remote.storage.restore") !== "false") return true;
  return voters.length === 1 && dynamic === undefined && nameOfQuorumListener(config) === "RPC";
}

/**
 * Explains to an operator why the quorum has no leader: another controller is too old, the controllers have unrelated logs
 * (histories), or this one is empty and may not create a cluster.
 */
export function leaderlessReason({ histories }: Quorum, { mayCreate }: { mayCreate: boolean }): string {
  const [tooOld] = histories.tooOldControllers();
  if (tooOld !== undefined) return `the metadata quorum has no leader. ${tooOldText(`Controller ${tooOld}`)}`;
  const mustJoin = !mayCreate && !histories.identity.hasData;
  const cause = histories.conflict() ?? (mustJoin ? `this controller has no metadata. ${CREATION_ADVICE}` : "");
  return `the metadata quorum has no leader${cause && `: ${cause}`}`;
}

/** Returns the quorum's problems for the health checks: unrelated logs, and too many empty voters to elect a leader. */
export function quorumFindings(quorum: Quorum): HealthFinding[] {
  const { voters, kraftVersion } = quorum.describe();
  const findings: HealthFinding[] = [];
  const conflict = quorum.histories.conflict();
  if (conflict !== undefined) findings.push(finding("controller-histories-differ", { message: conflict }));
  const ids = quorum.histories.emptyControllers().filter((id) => voters.some((voter) => voter.id === id));
  const emptyVotersBlockElection = 2 * ids.length >= voters.length && ids.length < voters.length;
  if (quorum.leaderId < 0 && kraftVersion === 0 && emptyVotersBlockElection)
    findings.push(finding("controllers-empty", { ids }));
  return findings;
}
