export type { Logger } from "./loggers";
export { type OpenOptions, type OpenWorker, openWorker } from "./open-worker";
export { readSettings, type WorkerSources } from "./settings/read-settings";
export { registryKeysOf } from "./settings/registry-keys";
export { workerKeys } from "./settings/worker-keys";
export type { WorkerConfig } from "./settings/worker-settings";
export { type RunningWorker, startWorker } from "./start-worker";
export { connectService } from "./service";
