import { type StaticDecode } from "@moldau/validation";
import { Code } from "../registry-error";
import { metadataJson, ruleSetJson } from "./data-contracts";
import { flag, object, oneOf, text } from "./json";

const levels = [
  "NONE",
  "BACKWARD",
  "FORWARD",
  "FULL",
  "BACKWARD_TRANSITIVE",
  "FORWARD_TRANSITIVE",
  "FULL_TRANSITIVE",
] as const;
export type Level = (typeof levels)[number];

const validLevels = `${levels.slice(0, -1).join(", ")}, and ${levels.at(-1)}`.toLowerCase();
export const levelJson = oneOf(
  levels,
  Code.invalidLevel,
  `Invalid compatibility level. Valid values are ${validLevels}`,
);

/** Source: ConfigValue.java. */
export const configJson = object({
  alias: text,
  aliasForDeks: text,
  normalize: flag,
  validateFields: flag,
  validateNewSchemas: flag,
  validateRules: flag,
  compatibilityLevel: levelJson,
  compatibilityPolicy: text,
  compatibilityGroup: text,
  defaultMetadata: metadataJson,
  overrideMetadata: metadataJson,
  defaultRuleSet: ruleSetJson,
  overrideRuleSet: ruleSetJson,
});
export type Config = StaticDecode<typeof configJson>;

export const modeJson = oneOf(["READWRITE", "READONLY", "READONLY_OVERRIDE", "IMPORT", "FORWARD"], Code.invalidMode);
export type Mode = StaticDecode<typeof modeJson>;
