export { DataDirectoryError } from "./cluster-id";
export { controllerRole, createControllerRole } from "./controller-role";
export { type QuorumFile, type QuorumSeed, readQuorumFile, seedQuorum } from "./quorum";
