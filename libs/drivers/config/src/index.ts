export * from "@moldau/config-keys";
export { ConfigError } from "./config-error";
export { type ConfigProposal, DynamicConfig, type ProposedConfig } from "./dynamic-config";
export {
  loadConfig,
  loadStorageConfig,
  loadTelemetryConfig,
  topicDefaultsOf,
  withInheritedSettings,
  withSettings,
  type ConfigSources,
  type LoadedConfig,
} from "./load-config";
export { type ClientAttributes, type ClientMatch, readClientMatch } from "./client-match";
export { compileNamePattern } from "./linear-pattern";
export { nearestName } from "@moldau/base";
export { joinDirectories, splitDirectories } from "./directory-lists";
export { settingsOfEnvironment, withoutSettings } from "./sources/environment";
export { mountedConfigFile, mountedJaasFile } from "./sources/mounted-files";
export { CONFIG_DIR, NODE_FILE } from "./sources/node-folder";
export { readConfigFile } from "./sources/read-config-file";
export { inHomeDirectory } from "./sources/home-directory";
export { resourceProblem, validateClientMetricsConfig } from "./resource-problem";
export { decrypt, deriveKey, encrypt, KEY_BYTES, SALT_BYTES, seal, type Sealed, unseal } from "./sealing";
