export { eventually, freePort, freePorts, until } from "@moldau/e2e-support";
export { type LocalCluster, type LocalClusterOptions, startLocalCluster } from "./local-cluster";
export { bundleOf, launcher, Program } from "./program";
export { ServerNode } from "./server-node";
