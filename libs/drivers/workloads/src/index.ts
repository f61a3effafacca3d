export {
  ALWAYS,
  type Findings,
  listed,
  NEVER,
  noteOf,
  overlapOf,
  type Period,
  printable,
  type Rebuild,
  rebuildsText,
  type RestoredGroup,
  type RestoredTopic,
  retentionForRestored,
  schemaOf,
  type TextRecord,
  type Workload,
} from "@moldau/health";
export { type RestoredCluster, reviewWorkloads, textRecordOf } from "./review";
export { isLikeConnectKey, secretsOfRecord } from "./record-secrets";
