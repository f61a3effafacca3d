export { offerCredentialStore, onCredentialStore, type StoreCredential } from "./credential-channel";
export { formatOnce } from "./format-once";
export { holdsDataOfKafka } from "./kafka-data";
export { announceReady, onReady } from "./ready-channel";
export { readStatuses, type ServerStatus, serveStatus } from "./status-socket";
export { KAFKA_VOLUMES, type KafkaVolume, mountPoints, unusedVolumeWarnings } from "./volumes";
