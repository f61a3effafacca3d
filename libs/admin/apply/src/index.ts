export { createMissingTopics, loadFiles, type LocalCluster } from "./apply-files";
export { type ApplyFlags, runApply, runDiff } from "./commands/apply";
export { type ExportFlags, runExport } from "./commands/export";
export { resourceSchema } from "./files/kinds";
export type { Authentication, LiveDocument } from "./live/admit";
export { CUSTOM_KINDS, type CustomKind, definitionFiles, UNSEEN_REASON } from "./live/definitions";
export { applyDocuments, type DocumentOutcome, ownersWithRemovals } from "./live/apply-documents";
export {
  type ApplyAsOwner,
  applyNamespace,
  type LiveResult,
  TenantError,
  type TenantMemory,
} from "./live/apply-namespace";
export type { UsedName } from "./live/used-names";
