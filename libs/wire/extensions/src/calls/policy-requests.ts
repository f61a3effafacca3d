// The form of a request for topic policies. The controller checks what the rules mean.
import type { PolicyRequest } from "../topic-policies";
import type { ReadRequest } from "./call";

export const POLICY_BYTES_MAX = 8192;

type Check = (value: unknown) => boolean;

const isText: Check = (value) => typeof value === "string";
const isFlag: Check = (value) => typeof value === "boolean";
const isTexts: Check = (value) => Array.isArray(value) && value.every(isText);
const isObject = (value: unknown): value is Record<string, unknown> =>
  typeof value === "object" && value !== null && !Array.isArray(value);

/** Returns the first invalid field. An unknown field is invalid too, because a rule that is stored must be enforced. */
function invalidField(value: Record<string, unknown>, checks: Record<string, Check>): string | undefined {
  return Object.keys(value).find((key) => !Object.hasOwn(checks, key) || !checks[key]!(value[key]));
}

function hasOnly(checks: Record<string, Check>): Check {
  return (value) => isObject(value) && invalidField(value, checks) === undefined;
}

const RANGE = { min: Number.isFinite, max: Number.isFinite };
const POLICY: Record<string, Check> = {
  name: isText,
  prefix: isText,
  tenant: isText,
  except: isTexts,
  warnOnly: isFlag,
  namePattern: isText,
  partitions: hasOnly(RANGE),
  replicationFactor: hasOnly(RANGE),
  configs: (value) => isObject(value) && Object.values(value).every(hasOnly({ ...RANGE, values: isTexts })),
};

export function readPolicyRequest(value: unknown): ReadRequest<PolicyRequest> {
  const malformed = { problem: `The request for policies is malformed, or has more than ${POLICY_BYTES_MAX} bytes.` };
  if (!isObject(value) || !isFlag(value.validateOnly ?? false)) return malformed;
  const { action, name, policy } = value;
  const read = { request: value as PolicyRequest };
  if (action === "describe" || action === "own") return read;
  if (action === "violations") return name === undefined || isText(name) ? read : malformed;
  if (action === "delete") return isText(name) ? read : malformed;
  if (action !== "set" || !isObject(policy)) return malformed;
  const field = "name" in policy ? invalidField(policy, POLICY) : "name";
  return field === undefined ? read : { problem: `The field ${field} of the policy is unknown or malformed.` };
}
