export { createMissingTopics, loadFiles, type LocalCluster } from "./apply-files";
export { type ApplyFlags, runApply, runDiff } from "./commands/apply";
export { type ExportFlags, runExport } from "./commands/export";
export { RESOURCE_KINDS, resourceSchema } from "./files/kinds";
export type { Authentication, LiveDocument } from "./live/admit";
export { applyDocuments, type DocumentOutcome } from "./live/apply-documents";
export type { UsedName } from "./live/used-names";
