// Whether a controller may create a cluster, and what it reports about empty and unrelated metadata logs.
import type { HealthFinding } from "@moldau/extensions";
import type { RoleContext } from "@moldau/host";
import { tooOldText } from "@moldau/metadata";
import { finding } from "@moldau/problems";
import { readFormattedMetadata } from "./metadata/formatted-metadata";
import { CREATION_ADVICE, type Quorum } from "./quorum";

const AUTO_CREATE_KEY = "moldau.controller.auto.create.cluster";

/**
 * Whether this controller may create a new cluster if it has no metadata. Without the setting, only formatting or a restore
 * allows that, because an empty directory may just be a volume that is not mounted.
 */
export async function mayCreateCluster(
  { config, disk }: Pick<RoleContext, "config" | "disk">,
  directory: string,
): Promise<boolean> {
  if (config.boolean(AUTO_CREATE_KEY) || config.string("moldau.remote.storage.restore") !== "false") return true;
  // The first active controller reports a damaged file.
  return readFormattedMetadata(disk, directory).then(
    (records) => records.length > 0,
    () => true,
  );
}

/**
 * Explains to an operator why the quorum has no leader: another controller is too old, the controllers have unrelated logs
 * (histories), or this one is empty and may not create a cluster.
 */
export function leaderlessReason({ histories }: Quorum, { mayCreate }: { mayCreate: boolean }): string {
  const [tooOld] = histories.tooOldControllers();
  if (tooOld !== undefined) return `the metadata quorum has no leader. ${tooOldText(`Controller ${tooOld}`)}`;
  const mustJoin = !mayCreate && !histories.identity.hasData;
  const cause = histories.conflict() ?? (mustJoin ? `this controller has no metadata, and ${CREATION_ADVICE}` : "");
  return `the metadata quorum has no leader${cause && `: ${cause}`}`;
}

/**
 * Returns the quorum's problems for the health checks: unrelated logs, too many empty voters to elect a leader, and a
 * setting that would let empty controllers create a second cluster.
 */
export function quorumFindings(quorum: Quorum, config: RoleContext["config"]): HealthFinding[] {
  const { voters, kraftVersion } = quorum.describe();
  const findings: HealthFinding[] = [];
  const conflict = quorum.histories.conflict();
  if (conflict !== undefined) findings.push(finding("controller-histories-differ", { message: conflict }));
  const ids = quorum.histories.emptyControllers().filter((id) => voters.some((voter) => voter.id === id));
  const emptyVotersBlockElection = 2 * ids.length >= voters.length && ids.length < voters.length;
  if (quorum.leaderId < 0 && kraftVersion === 0 && emptyVotersBlockElection)
    findings.push(finding("controllers-empty", { ids }));
  if (voters.length > 1 && config.boolean(AUTO_CREATE_KEY)) findings.push(finding("cluster-creation-allowed", {}));
  return findings;
}
