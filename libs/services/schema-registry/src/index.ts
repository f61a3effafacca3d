export { type OpenRegistry, openRegistry } from "./open-registry";
export type { NodeOptions } from "./options";
export { readSettings } from "./read-settings";
export { type RegistryOptions, type RunningRegistry, startRegistry } from "./start-registry";
export { registryService } from "./service";
