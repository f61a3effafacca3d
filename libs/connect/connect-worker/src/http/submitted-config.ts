// The checks of a configuration that a caller has sent.
import type { ConfigProblem, Properties } from "@moldau/connect";
import type { ResolvedConfig, ValidatedKey, Validation } from "@moldau/connect-tasks";
import { SOURCE_CONNECTOR_KEY } from "@moldau/extensions";
import { HttpError } from "@moldau/services-kit";
import { pluginOf } from "../herder/services";
import { shareCredentials } from "../security/connector-credentials";
import { resolveConfig } from "../security/resolve-config";
import { maskConfig, unmaskConfig } from "../security/secrets";
import { convertConnector, inactiveKeyProblems, removedKeyProblems } from "../state/convert-connector";
import type { Call } from "./call";
import { captureProblems, withCaptureFormat } from "./capture-config";

export interface Submitted {
  /** The configuration, with the stored secrets in place of masked values. */
  readonly config: Properties;
  /** The release to store in the connector's record. */
  readonly release?: string | undefined;
  readonly resolved: ResolvedConfig;
  /** Problems that the plug-in cannot know of. */
  readonly problems: readonly ConfigProblem[];
  readonly warnings?: readonly ConfigProblem[];
}

/** Checks that the caller may run this configuration, and completes it. */
export async function submit({ herder, permissions }: Call, given: Properties): Promise<Submitted> {
  const name = given.name ?? "";
  await permissions.require("alter", name);
  // A repair reads that connector's database with its credentials, and writes the rows to this one's.
  const source = given[SOURCE_CONNECTOR_KEY]?.trim();
  if (source) await permissions.require("alter", source);
  const stored = herder.store.config.connectors.get(name)?.config ?? {};
  const unmasked = unmaskConfig(given, stored, await herder.runtime.secretKeys(stored));
  if (unmasked.problem) return { config: given, resolved: { properties: given }, problems: [unmasked.problem] };
  const { restoredKeys } = unmasked;
  const isAdministrator = await permissions.isAdministrator();
  // A connector has a producer, a consumer and an admin client. Credentials that a caller gives for one apply to all three.
  // For an administrator, the others keep the worker's credentials, as in Kafka.
  const withCredentials = isAdministrator ? unmasked.config : shareCredentials(unmasked.config, restoredKeys);
  await permissions.requireOwnCredentials(withCredentials, restoredKeys, await pluginOf(herder, withCredentials));
  const completed = await withCaptureFormat(herder, withCredentials);
  const { config, release } = convertConnector(herder, completed);
  const warnings = Object.keys(config)
    .filter((key) => !(key in completed))
    .map((key) => ({
      key,
      message: `${key} stays ${config[key]}, so that the connector writes the same values. To change that, set the key.`,
    }));
  const { config: resolved, problems } = resolveConfig(config, herder.settings);
  problems.push(
    ...removedKeyProblems(herder, given),
    ...inactiveKeyProblems(herder, given),
    ...captureProblems(herder, config),
  );
  // Clients remove the segments `.` and `..` from a URL, so such a connector could not be deleted.
  if (/\p{Cc}|^\.\.?$/u.test(name)) {
    problems.push({ key: "name", message: "The name must not be . or .., and must not contain control characters." });
  }
  const { groupId, topics } = herder.settings;
  const groupKey = "consumer.override.group.id";
  if (
    (resolved.properties[groupKey] ?? `connect-${name}`) === groupId &&
    ("topics" in config || "topics.regex" in config)
  ) {
    const message = `The consumer group of this connector conflicts with the worker group ${groupId}.`;
    problems.push({ key: groupKey in config ? groupKey : "name", message });
  }
  if ([topics.config.name, topics.status.name].includes(resolved.properties["offsets.storage.topic"] ?? "")) {
    problems.push({ key: "offsets.storage.topic", message: "The workers use this topic for another purpose." });
  }
  return { config, release, resolved, problems, warnings };
}

/** Validates the configuration and tests its connection. The result shows references instead of provided values. */
export async function validate({ herder }: Call, submitted: Submitted): Promise<Validation> {
  const { config, resolved, problems, warnings = [] } = submitted;
  const validation = await herder.runtime.validate(resolved, { connect: problems.length === 0 });
  const masked = maskConfig(config, await herder.runtime.secretKeys(resolved.properties));
  const keys = new Map(validation.keys.map((key) => [key.name, key]));
  const keyOf = (name: string): ValidatedKey =>
    keys.get(name) ?? { name, value: null, recommendedValues: [], errors: [], warnings: [] };
  for (const { key, message } of problems) keys.set(key, { ...keyOf(key), errors: [message] });
  for (const { key, message } of warnings) keys.set(key, { ...keyOf(key), warnings: [message] });
  const shown = [...keys.values()].map((key): ValidatedKey => {
    const given = [key.name, ...(key.definition?.aliases ?? [])].find((name) => Object.hasOwn(config, name));
    return given === undefined ? key : { ...key, value: masked[given]! };
  });
  return {
    ...validation,
    keys: shown,
    errors: shown.flatMap(({ errors }) => errors),
    warnings: [...validation.warnings, ...warnings.map(({ message }) => message)],
  };
}

/** Rejects with Kafka's message, which lists all errors. */
export function rejectErrors(errors: readonly string[]): void {
  if (errors.length === 0) return;
  const lines = [
    `Connector configuration is invalid and contains the following ${errors.length} error(s):`,
    ...errors,
    "You can also find the above list of errors at the endpoint `/connector-plugins/{connectorType}/config/validate`",
  ];
  throw new HttpError(400, lines.join("\n"));
}
