export * from "./api";
export { AssignerProtocol } from "./consumer/assigner-protocol";
export { PartitionAssigners } from "./consumer/round-robin";
export { Kafka } from "./kafka";
export { CompressionCodecs } from "./producer/codecs";
export { Partitioners } from "./producer/partitioners";
