import { atOnce, KafkaError, type Steps } from "@moldau/base";
import { applyRecords, ConfigResourceType, type MetadataImage, type MetadataRecord, record } from "@moldau/metadata";
import type { PolicyCheck } from "@moldau/policies";
import type { AlterConfigsRequest, IncrementalAlterConfigsRequest } from "@moldau/protocol";
import { type ApiError, apiError, type Decision, noError, policyViolation, WrittenRecords } from "../decision";
import { elrAfterMinIsrChange, explicitMinIsrRecord, MIN_ISR } from "../replicas/eligible-replicas";
import { type ControlSettings, elrEnabled } from "./settings";

type ConfigSettings = Pick<ControlSettings, "configRules" | "topicDefaults">;

export interface AlteredResource extends ApiError {
  readonly resourceType: number;
  readonly resourceName: string;
}

/** Limits the names that clients can put into the metadata, where they stay. Kafka does not limit them. */
const RESOURCE_NAME_LENGTH_MAX = 1000;

/** Kafka's AlterConfigOp.OpType. */
const Operation = { SET: 0, DELETE: 1, APPEND: 2, SUBTRACT: 3 } as const;

/** Why the client may not alter a resource; undefined if it may. */
export type ResourceAuthorizer = (
  resource: Pick<Resource<unknown>, "resourceType" | "resourceName">,
) => ApiError | undefined;

interface Resource<C> {
  readonly resourceType: number;
  readonly resourceName: string;
  readonly configs: readonly C[];
}

/** Replaces the whole dynamic configuration of each resource: keys that are not in the request are reset. Source: AlterConfigs 0–2. */
export function alterConfigsInSteps(
  image: MetadataImage,
  settings: ConfigSettings,
  request: AlterConfigsRequest,
  refusalOf: ResourceAuthorizer = () => undefined,
  policies?: PolicyCheck,
): Steps<Decision<AlteredResource[]>> {
  return alter(image, settings, { ...request, refusalOf, policies }, (resource) => {
    const values = new Map<string, string>();
    for (const { name, value } of resource.configs) {
      if (values.has(name)) return duplicateKeys;
      if (value === null) return nullValue(name);
      values.set(name, value);
    }
    return values;
  });
}

/** Sets, deletes, appends to or subtracts from single keys. Source: IncrementalAlterConfigs 0–1, KIP-339. */
export function incrementalAlterConfigsInSteps(
  image: MetadataImage,
  settings: ConfigSettings,
  request: IncrementalAlterConfigsRequest,
  refusalOf: ResourceAuthorizer = () => undefined,
  policies?: PolicyCheck,
): Steps<Decision<AlteredResource[]>> {
  const { configRules: rules } = settings;
  return alter(image, settings, { ...request, refusalOf, policies }, (resource, current) => {
    const values = new Map(current);
    const seen = new Set<string>();
    for (const { name, configOperation, value } of resource.configs) {
      if (seen.has(name)) return duplicateKeys;
      seen.add(name);
      if (configOperation === Operation.DELETE) {
        values.delete(name);
        continue;
      }
      if (value === null) return nullValue(name);
      if (configOperation === Operation.SET) {
        values.set(name, value);
        continue;
      }
      if (configOperation !== Operation.APPEND && configOperation !== Operation.SUBTRACT) {
        return apiError(KafkaError.INVALID_REQUEST, `Unknown config operation ${configOperation} for ${name}.`);
      }
      const append = configOperation === Operation.APPEND;
      if (!rules.isList(resource.resourceType, name)) {
        const verb = append ? "APPEND to" : "SUBTRACT to";
        return apiError(KafkaError.INVALID_CONFIG, `Can't ${verb} key ${name} because its type is not LIST.`);
      }
      const members = new Set(listOf(values.get(name) ?? rules.defaultOf(resource.resourceType, name) ?? ""));
      for (const each of listOf(value)) {
        if (append) members.add(each);
        else members.delete(each);
      }
      values.set(name, [...members].join(","));
    }
    return values;
  });
}

export function alterConfigs(...request: Parameters<typeof alterConfigsInSteps>): Decision<AlteredResource[]> {
  return atOnce(alterConfigsInSteps(...request));
}

export function incrementalAlterConfigs(
  ...request: Parameters<typeof incrementalAlterConfigsInSteps>
): Decision<AlteredResource[]> {
  return atOnce(incrementalAlterConfigsInSteps(...request));
}

function listOf(value: string): string[] {
  return value
    .split(",")
    .map((each) => each.trim())
    .filter((each) => each !== "");
}

const duplicateKeys = apiError(KafkaError.INVALID_REQUEST, "Error due to duplicate config keys");

function nullValue(name: string): ApiError {
  return apiError(KafkaError.INVALID_REQUEST, `Null value not supported for : ${name}`);
}

/**
 * Does what both APIs share. `next` computes a resource's complete new configuration from its current one. That is validated
 * and checked against the topic policies, and its differences become records.
 */
function* alter<C extends { readonly name: string }>(
  image: MetadataImage,
  settings: ConfigSettings,
  request: {
    readonly resources: readonly Resource<C>[];
    readonly validateOnly: boolean;
    readonly refusalOf: ResourceAuthorizer;
    readonly policies: PolicyCheck | undefined;
  },
  next: (resource: Resource<C>, current: ReadonlyMap<string, string>) => ReadonlyMap<string, string> | ApiError,
): Steps<Decision<AlteredResource[]>> {
  const written = new WrittenRecords();
  const seen = new Map<string, number>();
  for (const each of request.resources) {
    const key = `${each.resourceType}:${each.resourceName}`;
    seen.set(key, (seen.get(key) ?? 0) + 1);
  }
  const reply: AlteredResource[] = [];
  for (const resource of request.resources) {
    yield;
    reply.push(yield* altered(resource));
  }
  if (request.validateOnly) return { records: [], reply };
  const records = written.all;
  if (records.some((each) => each.name === "ConfigRecord" && each.value.name === MIN_ISR)) {
    const after = applyRecords(image, records, { offset: image.offset, epoch: image.epoch }).image;
    records.push(...elrAfterMinIsrChange(after, settings));
  }
  return { records, reply };

  function* altered(resource: Resource<C>): Steps<AlteredResource> {
    const { resourceType, resourceName } = resource;
    const resultOf = (error: ApiError) => ({ resourceType, resourceName, ...error });
    if ((seen.get(`${resourceType}:${resourceName}`) ?? 0) > 1) {
      return resultOf(apiError(KafkaError.INVALID_REQUEST, "Each resource must appear at most once."));
    }
    const problem = request.refusalOf(resource) ?? resourceProblem(image, resourceType, resourceName);
    if (problem !== undefined) return resultOf(problem);
    const current = image.configs(resourceType, resourceName);
    const wanted = next(resource, current);
    if (!(wanted instanceof Map)) return resultOf(wanted as ApiError);
    const values = wanted as ReadonlyMap<string, string>;
    const unsafe = elrEnabled(image) ? unsafeMinIsr(resource, current, values) : undefined;
    if (unsafe !== undefined) return resultOf(apiError(KafkaError.INVALID_CONFIG, unsafe));
    const invalid = settings.configRules.validate(resourceType, resourceName, values, current);
    if (invalid !== undefined) return resultOf(invalid);
    const violation =
      request.policies && policyViolation(yield* violationOf(request.policies, image, resource, values));
    if (violation !== undefined) return resultOf(violation);
    const changes: MetadataRecord[] = [];
    for (const name of current.keys()) {
      if (!values.has(name)) changes.push(record("ConfigRecord", { resourceType, resourceName, name, value: null }));
    }
    for (const [name, value] of values) {
      if (current.get(name) !== value || namesFileOfListener(name)) {
        changes.push(record("ConfigRecord", { resourceType, resourceName, name, value }));
      }
    }
    const isClusterDefault = resourceType === ConfigResourceType.BROKER && resourceName === "";
    if (isClusterDefault && values.has(MIN_ISR) && resource.configs.some(({ name }) => name === MIN_ISR))
      changes.push(explicitMinIsrRecord());
    return resultOf(written.add(changes) ?? noError);
  }
}

function* violationOf(
  policies: PolicyCheck,
  image: MetadataImage,
  { resourceType, resourceName }: Resource<unknown>,
  configs: ReadonlyMap<string, string>,
): Steps<string | undefined> {
  if (resourceType === ConfigResourceType.TOPIC)
    return policies.ofChange(image.topicsByName.get(resourceName)!, { configs });
  const isDefault = resourceType === ConfigResourceType.BROKER && resourceName === "";
  return isDefault ? yield* policies.ofDefaults(configs) : undefined;
}

/** While there are ELRs, all brokers and the controller must use the same min.insync.replicas (KIP-966). */
function unsafeMinIsr(
  { resourceType, resourceName }: Resource<unknown>,
  current: ReadonlyMap<string, string>,
  values: ReadonlyMap<string, string>,
): string | undefined {
  if (resourceType !== ConfigResourceType.BROKER || current.get(MIN_ISR) === values.get(MIN_ISR)) return undefined;
  if (resourceName !== "") return `Broker-level ${MIN_ISR} cannot be altered while ELR is enabled.`;
  if (values.has(MIN_ISR)) return undefined;
  return `Cluster-level ${MIN_ISR} cannot be removed while ELR is enabled.`;
}

function resourceProblem(image: MetadataImage, type: number, name: string): ApiError | undefined {
  switch (type) {
    case ConfigResourceType.TOPIC:
      if (image.topicsByName.has(name)) return undefined;
      if (name === "") return apiError(KafkaError.INVALID_REQUEST, "Default topic resources are not allowed.");
      return apiError(KafkaError.UNKNOWN_TOPIC_OR_PARTITION, `The topic '${name}' does not exist.`);
    case ConfigResourceType.BROKER: {
      if (name === "") return undefined;
      const nodeId = /^\d+$/.test(name) ? Number(name) : -1;
      if (nodeId < 0) return apiError(KafkaError.INVALID_REQUEST, `Node id must be an integer, but it is: ${name}`);
      if (image.brokers.has(nodeId)) return undefined;
      // A Kafka broker accepts only its own configuration, and rejects that of other brokers with the same error code.
      return apiError(KafkaError.INVALID_REQUEST, `Unexpected broker id ${nodeId}: no such broker is registered`);
    }
    case ConfigResourceType.GROUP:
      if (name === "") return apiError(KafkaError.INVALID_REQUEST, "Default group resources are not allowed.");
      return nameLengthProblem(name);
    case ConfigResourceType.CLIENT_METRICS:
      if (name === "") return apiError(KafkaError.INVALID_REQUEST, "Subscription name can't be empty");
      return nameLengthProblem(name);
    default:
      return apiError(KafkaError.INVALID_REQUEST, `Unknown resource type ${type}`);
  }
}

function nameLengthProblem(name: string): ApiError | undefined {
  if (name.length <= RESOURCE_NAME_LENGTH_MAX) return undefined;
  return apiError(KafkaError.INVALID_REQUEST, `The name has more than ${RESOURCE_NAME_LENGTH_MAX} characters.`);
}

/**
 * Setting the same file again makes the broker read it again, which is how administrators renew certificates. Source: KAFKA-14136,
 * DynamicSecurityConfigs.
 */
function namesFileOfListener(name: string): boolean {
  return /^listener\.name\..+\.ssl\.(keystore|truststore)\.location$/.test(name);
}
