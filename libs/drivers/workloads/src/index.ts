export { isRepartitionTopic, isStreamsMetadata } from "./applications";
export { type Findings, noteOf, type Rebuild, rebuildsText, type Workload } from "./findings";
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
