// A connector's configuration, in the forms in which people have it.
import { parseProperties, usageError } from "@moldau/admin-kit";

export interface ConnectorFile {
  readonly config: Record<string, string>;
  readonly state?: string | undefined;
}

type Fields = Readonly<Record<string, unknown>>;

const isObject = (value: unknown): value is Fields =>
  typeof value === "object" && value !== null && !Array.isArray(value);
const textOf = (value: unknown): string | undefined => (typeof value === "string" ? value : undefined);

/** Reads a .properties file, the keys as JSON or YAML, a body for POST /connectors, or Strimzi's KafkaConnector. */
export async function parseConnectorFile(path: string, content: string): Promise<ConnectorFile> {
  const text = content.replace(/\r\n?/g, "\n");
  const looksLikeProperties = !/\.(?:json|ya?ml)$/i.test(path) && /^\s*[\w.-]+\s*=/m.test(text);
  if (/\.properties$/i.test(path) || looksLikeProperties) {
    return { config: Object.fromEntries([...parseProperties(text)].map(([key, value]) => [key, value.trim()])) };
  }
  const fields = await parseYaml(path, text);
  if (!isObject(fields)) throw usageError(`${path} must contain the keys of a connector`);
  if (fields.kind === "KafkaConnector" && isObject(fields.spec)) {
    const { spec, metadata } = fields;
    const own = {
      name: isObject(metadata) ? metadata.name : undefined,
      "connector.class": spec.class,
      "tasks.max": spec.tasksMax,
    };
    return { config: configOf(path, { ...(spec.config as Fields | undefined), ...own }), state: textOf(spec.state) };
  }
  if (!isObject(fields.config)) return { config: configOf(path, fields) };
  return {
    config: configOf(path, { ...fields.config, name: fields.name ?? fields.config.name }),
    state: textOf(fields.initial_state),
  };
}

/** JSON is YAML. The failsafe schema reads every value as text, so `007` and `1.10` stay as they are. */
async function parseYaml(path: string, text: string): Promise<unknown> {
  const { parseDocument } = await import("yaml");
  // JSON has no comments, so people repeat a key such as `_comment`.
  const uniqueKeys = (a: unknown, b: unknown): boolean => String(a) === String(b) && !/^(_|\/\/|#)/.test(String(a));
  const document = parseDocument(text, { uniqueKeys, schema: "failsafe", customTags: ["null"] });
  const [error] = document.errors;
  const stray = error && /^[ \t]*(```|\/\/|\/\*)/m.exec(text)?.[1];
  if (stray) throw usageError(`${path}: remove the lines that start with ${stray}, which neither JSON nor YAML allows`);
  // The later lines of the message quote the file, which may contain a password.
  if (error !== undefined) throw usageError(`${path}: ${error.message.split("\n")[0]!.replace(/:$/, "")}`);
  return document.toJS();
}

function configOf(path: string, fields: Fields): Record<string, string> {
  const entries = Object.entries(fields).flatMap(([key, value]) => {
    if (value === undefined) return [];
    if (typeof value === "string") return [[key, value] as const];
    if (Array.isArray(value) && value.every((each) => typeof each === "string"))
      return [[key, value.join(",")] as const];
    throw usageError(`${path}: the value of ${key} must be text, a number or a list; write "" for an empty value`);
  });
  return Object.fromEntries(entries);
}
