export { commandOf } from "./run-tool";
export { isKafkaTool, kafkaTools, runKafkaTool } from "./tools";
