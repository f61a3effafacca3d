export { kafkaImageOf } from "./kafka-image";
export type { FoundPartition, KafkaDirectory, KafkaMetadata } from "./kafka-node";
export { type ImportPlan, type NodePlan, planImport, type PlanOptions, type ReplicaPlan } from "./plan";
export { enforcesAcls, translate } from "./translate";
