export { QUORUM_LISTENER } from "./addresses";
export { QuorumStorageError } from "./files";
export {
  NotLeaderError,
  ProposalRefusedError,
  SupersededError,
  type CommittedEntry,
  type ListenerResult,
  type LoadedSnapshot,
  type Quorum,
  type QuorumDescription,
  type VoterState,
} from "./quorum";
export { type InspectedQuorum, inspectQuorum, type MajorityRecovery, reinstateVoter } from "./recover-majority";
export { CREATION_ADVICE, METADATA_LOG_DIRECTORY, startQuorum, type QuorumOptions } from "./start-quorum";
export { VoterChanges, type VoterChangeOutcome } from "./voter-changes";
export { type QuorumSeed, seedQuorum } from "./seed-quorum";
export { isMoldauSnapshot } from "./snapshot-files";
export { type QuorumFile, readQuorumFile } from "./read-quorum-file";
