// Compares two responses, apart from the differences that this file lists.
import { isDeepStrictEqual } from "node:util";

export interface Response {
  readonly status: number;
  readonly body: unknown;
}

type Fields = Record<string, unknown>;

/** Fields that name the worker, its release or a time. They must be present in both responses, with the same type. */
const OWN_VALUES = new Set(["commit", "worker_id", "last_modified", "kafka_cluster_id"]);

/** Requests that Moldau rejects with status 400, and the status of Kafka's worker. */
const REJECTED: Readonly<Record<string, number>> = {
  "POST /connectors (bad state)": 500,
  "PATCH /connectors/source/offsets (vetoed)": 500,
  // Kafka stores the connector, which then fails.
  "POST /connectors (null value)": 201,
};

/** Errors whose message is Moldau's own, because it adds the remedy. All other messages are equal. */
const OWN_MESSAGES =
  /^Connector configuration is invalid|^Failed to find any class|^Unknown plugin|^The partition for a sink/;

/** Keys that Moldau accepts, but does not describe, because they have no effect. */
const UNDESCRIBED = /plugin\.version$|^tasks\.max\.enforce$|^config\.action\.reload$/;

export const isListed = (title: string): boolean => title in REJECTED;

/** Returns one line for each difference. */
export function compare(title: string, { kafka, moldau }: { kafka: Response; moldau: Response }): string[] {
  if (isListed(title)) return differences([REJECTED[title], 400], [kafka.status, moldau.status], "statuses");
  if (kafka.status !== moldau.status)
    return [`status ${kafka.status}, but ${moldau.status}: ${JSON.stringify(moldau.body)}`];
  // Kafka sends the errors of its router without a content type.
  const expected: unknown = typeof kafka.body === "string" ? JSON.parse(kafka.body) : kafka.body;
  const actual = moldau.body;
  if (kafka.status >= 400) {
    const isOwn = OWN_MESSAGES.test((expected as { message: string }).message);
    const view = (body: unknown) => (isOwn ? { ...(body as Fields), message: typeof (body as Fields).message } : body);
    return differences(view(expected), view(actual));
  }
  if (title.includes("/validate")) return compareValidations(expected as Validation, actual as Validation);
  if (/^GET \/connector-plugins\/.*\/config/.test(title)) return compareKeys(expected as Fields[], actual as Fields[]);
  if (title.startsWith("GET /connector-plugins")) return comparePlugins(expected as Fields[], actual as Fields[]);
  return differences(normalized(expected), normalized(actual));
}

function normalized(value: unknown): unknown {
  if (Array.isArray(value))
    return value.every((each) => typeof each === "string") ? value.toSorted() : value.map(normalized);
  if (typeof value !== "object" || value === null) return value;
  const entries = Object.entries(value).flatMap(([key, each]) => {
    // Moldau's connectors have no task class.
    if (key === "task.class") return [];
    const isOwn = OWN_VALUES.has(key) || (key === "version" && "worker_id" in value);
    return [[key, isOwn ? typeof each : normalized(each)]];
  });
  return Object.fromEntries(entries);
}

/** Moldau has further plug-ins. */
function comparePlugins(expected: Fields[], actual: Fields[]): string[] {
  const nameOf = (plugin: Fields): string => `${plugin.type as string} ${plugin.class as string}`;
  const known = new Set(actual.map(nameOf));
  const wanted = expected
    .map(nameOf)
    .filter((name) => !/^(?:configprovider|rest_extension|connector_client_config_override_policy) /.test(name));
  return wanted.filter((name) => !known.has(name)).map((name) => `no ${name}`);
}

/** Each of Kafka's keys must exist with the same fields and type. Texts and layout are Moldau's own. */
function compareKeys(expected: Fields[], actual: Fields[]): string[] {
  const view = (key: Fields | undefined) => key && { fields: Object.keys(key).sort(), type: key.type };
  return expected
    .filter(({ name }) => !UNDESCRIBED.test(String(name)))
    .flatMap((key) => differences(view(key), view(actual.find(({ name }) => name === key.name)), String(key.name)));
}

interface Validation {
  readonly configs: readonly { definition: Fields | null; value: { name: string; errors: string[] } | null }[];
}

/** The same keys must have errors. */
function compareValidations(expected: Validation, actual: Validation): string[] {
  const view = ({ configs, ...others }: Validation & Fields) => ({
    name: others.name,
    fields: Object.keys(others).sort(),
    valueFields: Object.keys(configs[0]!.value!).sort(),
    isValid: others.error_count === 0,
    invalidKeys: configs.flatMap(({ value }) => (value?.errors.length ? value.name : [])),
  });
  const definitions = ({ configs }: Validation) =>
    configs.flatMap(({ definition }) => (definition ? [definition] : []));
  return [
    ...differences(view({ ...expected }), view({ ...actual })),
    ...compareKeys(definitions(expected), definitions(actual)),
  ];
}

function differences(expected: unknown, actual: unknown, path = "body"): string[] {
  if (isDeepStrictEqual(expected, actual)) return [];
  const isRecord = (value: unknown): value is Fields =>
    typeof value === "object" && value !== null && !Array.isArray(value);
  if (!isRecord(expected) || !isRecord(actual))
    return [`${path}: ${JSON.stringify(expected)}, but ${JSON.stringify(actual)}`];
  return Object.keys({ ...expected, ...actual }).flatMap((key) =>
    differences(expected[key], actual[key], `${path}.${key}`),
  );
}
