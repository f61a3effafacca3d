export { type Findings, listed, noteOf, printable, type Rebuild, rebuildsText, type Workload } from "./findings";
export type { LoadSql } from "./queries";
export {
  ALWAYS,
  NEVER,
  overlapOf,
  type Period,
  type RestoredCluster,
  type RestoredGroup,
  type RestoredTopic,
  type TextRecord,
  textRecordOf,
} from "./restored-cluster";
export { reviewWorkloads } from "./review";
export { schemaOf } from "./schema-ids";
export { isConnectorConfig } from "./service-topics";
