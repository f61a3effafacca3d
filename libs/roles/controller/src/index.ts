export { DataDirectoryError } from "./cluster-id";
export { controllerRole, createControllerRole } from "./controller-role";
export { type InspectedQuorum, inspectQuorum, type MajorityRecovery, reinstateVoter } from "./quorum";
export { type QuorumFile, type QuorumSeed, readQuorumFile, seedQuorum } from "./quorum";
