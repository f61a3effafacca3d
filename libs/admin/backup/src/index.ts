export { rebuildsText } from "@moldau/workloads";
export { BackupError } from "./backup-error";
export type { SnapshotSummary } from "./format/snapshot";
export { listSnapshots, pruneSnapshots, verifySnapshot } from "./maintenance";
export type { RestoreOptions } from "./restoring/plan";
export { restore } from "./restoring/restore";
export { backUp, type BackupOptions } from "./saving/back-up";
export type { Part, Selection } from "./selection";
export type { Watcher } from "./work";
