// Reads and changes the configuration and the mode of a scope in the schema registry. A scope is a subject, a context (a
// namespace of subjects), or the global scope. The empty string is the default context. Changes are returned as records for the
// registry's topic.

import { checkRuleSet } from "../model/data-contracts";
import { type Config, type Mode, configJson } from "../model/settings";
import { oneOf, read } from "../model/json";
import { checkScope, GLOBAL_SCOPE, isInScope } from "../model/subjects";
import { Code, RegistryError, subjectNotFound } from "../registry-error";
import type { RegisteredSchemas } from "../state/registered-schemas";
import { type Decision, scopeRecord } from "../state/topic-records";
import { erase } from "./delete";

/** Whether a scope is the default context or the global scope, which return the defaults while nothing is set. */
const isTop = (scope: string): boolean => scope === "" || scope === GLOBAL_SCOPE;
const policyJson = oneOf(["STRICT", "LENIENT"], Code.invalidLevel);

/** The scope's own configuration. It always includes the effective compatibility level, which clients expect. */
export function ownConfig({ settings }: RegisteredSchemas, scope: string): Config | undefined {
  if (!settings.configs.has(scope) && !isTop(scope)) return undefined;
  return { ...settings.configs.get(scope), compatibilityLevel: settings.configFor(scope).compatibilityLevel };
}

export function ownMode({ settings }: RegisteredSchemas, scope: string): Mode | undefined {
  return settings.modes.get(scope) ?? (isTop(scope) ? settings.modeFor(scope) : undefined);
}

/** Fields that `update` lacks stay as they are; null removes one. */
export function updateConfig(
  { settings }: RegisteredSchemas,
  scope: string,
  update: Record<string, unknown>,
): Decision<Config> {
  checkScope(scope);
  const config = read(configJson, { ...settings.configs.get(scope), ...update });
  config.compatibilityPolicy &&= read(policyJson, config.compatibilityPolicy, "compatibilityPolicy");
  checkRuleSet(config.defaultRuleSet);
  checkRuleSet(config.overrideRuleSet);
  settings.requireWritable(scope);
  return { result: config, writes: [scopeRecord("CONFIG", scope, config)] };
}

export function deleteConfig(schemas: RegisteredSchemas, scope: string): Decision<Config> {
  const result = ownConfig(schemas, scope);
  if (result === undefined) throw subjectNotFound(scope);
  schemas.settings.requireWritable(scope);
  return { result, writes: schemas.settings.configs.has(scope) ? [scopeRecord("CONFIG", scope, null)] : [] };
}

/**
 * Sets a scope's mode, or removes it if `mode` is undefined. Without `force`, IMPORT is allowed only if the scope has no live
 * version, and it permanently deletes the soft-deleted ones.
 */
export function setMode(
  schemas: RegisteredSchemas,
  scope: string,
  mode: Mode | undefined,
  force: boolean,
): Decision<{ mode?: Mode }> {
  checkScope(scope);
  if (mode === "FORWARD" && scope !== GLOBAL_SCOPE) {
    throw new RegistryError(Code.invalidMode, `only ${GLOBAL_SCOPE} can have the mode FORWARD`);
  }
  const result = { mode };
  const record = scopeRecord("MODE", scope, mode === undefined ? null : result);
  if (mode !== "IMPORT" || force || schemas.settings.modeFor(scope) === mode) return { result, writes: [record] };
  const existing = schemas.inScope(scope);
  if (existing.some(({ deleted }) => !deleted)) {
    throw new RegistryError(
      Code.notPermitted,
      "cannot import, since there are existing subjects; force=true imports beside them",
    );
  }
  // Without a subject, this record would make Confluent's registry forget soft-deleted versions of other contexts.
  const cleared = scope === "" ? [] : [scopeRecord("CLEAR_SUBJECT", scope, {})];
  return { result, writes: [...erase(schemas, existing), ...cleared, record] };
}

/** Deletes a scope's mode. With `recursive`, it also deletes the modes of a context's subjects. */
export function deleteMode(schemas: RegisteredSchemas, scope: string, recursive: boolean): Decision<{ mode?: Mode }> {
  const mode = ownMode(schemas, scope);
  if (mode === undefined && !recursive) throw subjectNotFound(scope);
  const scopes = [...schemas.settings.modes.keys()].filter((each) =>
    recursive ? isInScope(each, scope) : each === scope,
  );
  return { result: { mode }, writes: scopes.map((each) => scopeRecord("MODE", each, null)) };
}
