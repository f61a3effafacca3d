export { createMissingTopics, loadFiles, type LocalCluster } from "./apply-files";
export { type ApplyFlags, runApply, runDiff } from "./commands/apply";
export { type ExportFlags, runExport } from "./commands/export";
export { resourceSchema } from "./files/kinds";
