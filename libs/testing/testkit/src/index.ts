import { serveParent } from "./processes/serve-parent";

export type * from "./api";
export { connectCluster } from "./sharing/connect-cluster";
export { globalSetup } from "./sharing/global-setup";
export { startCluster } from "./start-cluster";

// Child processes run this library's bundle, because a separate program would contain all roles a second time.
if (require.main === module) serveParent();
