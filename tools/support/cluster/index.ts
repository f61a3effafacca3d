export * from "./checks";
export { freePort, freePorts } from "./free-ports.mjs";
export { type LocalCluster, type LocalClusterOptions, startLocalCluster } from "./local-cluster";
export { bundleOf, launcher, Program } from "./program";
export { eventually, until } from "./waiting";
