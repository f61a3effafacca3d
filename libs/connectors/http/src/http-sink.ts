import {
  ConfigError,
  type ConfigOf,
  type Context,
  DataError,
  defineSink,
  fieldOf,
  formatJson,
  isStruct,
  type SinkRecord,
  type Value,
} from "@moldau/connect";
import { logicalTypesKey, unavailableValueKeys, withJsonTypes, withoutPlaceholders } from "@moldau/connectors-kit";
import { ApiClient, apiKeys, ignoredApiKeys, unsupportedApiKeys } from "./api-client";
import { replacementKeys, replacementsOf, withKeyAndTopic } from "./replacements";
import { checkReporter, openReporter, reporterKeys } from "./reporter";
import { checkUrlTemplate, expandUrl, parseHeaders, textOf } from "./templates";

const keys = {
  "http.api.url": {
    type: "string",
    required: true,
    check: checkUrlTemplate,
    documentation:
      "The URL. Its path and query may contain `${topic}`, `${key}`, and fields of the value such as `${address.city}`.",
  },
  "request.method": { type: "string", values: ["POST", "PUT", "PATCH"], default: "POST", documentation: "The method." },
  headers: {
    type: "password",
    default: "",
    documentation: "Headers, as `Name: value`, separated by `header.separator`.",
  },
  "header.separator": { type: "string", default: "|", importance: "low", documentation: "Separates the headers." },
  "request.body.format": {
    type: "string",
    values: ["string", "json"],
    default: "string",
    documentation: "`string` sends strings and bytes as they are, and other values as JSON. `json` sends a JSON array.",
  },
  "batch.max.size": { type: "int", default: 1, min: 1, documentation: "The most records in one request." },
  "batch.json.as.array": {
    type: "boolean",
    default: true,
    importance: "low",
    documentation: "If false and `batch.max.size` is 1, `json` sends no array.",
  },
  "batch.key.pattern": {
    type: "string",
    default: "",
    importance: "low",
    documentation: "Records share a request only if this text, with `${key}` and `${topic}`, is the same for them.",
  },
  "batch.prefix": {
    type: "string",
    default: "",
    importance: "low",
    documentation: "For `string`, the text before the records.",
  },
  "batch.suffix": {
    type: "string",
    default: "",
    importance: "low",
    documentation: "For `string`, the text after the records.",
  },
  "batch.separator": {
    type: "string",
    default: ",",
    aliases: ["batch.seperator"],
    importance: "low",
    documentation: "For `string`, the text between records.",
  },
  "behavior.on.null.values": {
    type: "string",
    values: ["ignore", "delete", "log", "fail"],
    default: "ignore",
    documentation: "What a tombstone does. `delete` sends a DELETE request.",
  },
  "behavior.on.error": {
    type: "string",
    values: ["fail", "log", "ignore"],
    default: "fail",
    documentation:
      "What a rejected record does. With `fail`, `errors.tolerance` decides. The others skip it with a warning.",
  },
  "bad.record.status.codes": {
    type: "list",
    default: [],
    check: (codes: readonly string[]) =>
      codes.every((code) => /^4(?!08|25|29)\d\d$/.test(code))
        ? undefined
        : "Each must be a status from 400 to 499, other than 408, 425 and 429, which are retried.",
    documentation: "Further statuses that reject one record instead of failing the task, such as `404,410`.",
  },
  ...logicalTypesKey,
  ...unavailableValueKeys,
  ...replacementKeys,
  ...reporterKeys,
  ...apiKeys,
} as const;

type Settings = ConfigOf<typeof keys>;

/** The statuses that blame one record. Other statuses, such as 401, would be the same for every record. */
const STATUSES_OF_RECORDS = [400, 409, 412, 413, 414, 422];
const STATUSES_OF_MISSING = [404, 410];

export const httpSink = defineSink({
  name: "io.confluent.connect.http.HttpSinkConnector",
  documentation: "Sends records to an HTTP API.",
  config: keys,
  ignoredKeys: [...ignoredApiKeys, "retry.on.status.codes", "reporter.*"],
  unsupportedKeys: unsupportedApiKeys,

  async validate(context) {
    headersOf(context.config);
    checkReporter(context);
    if (replacementsOf(context.config) && context.config["request.body.format"] === "json") {
      const message = "regex.patterns has no effect on JSON bodies. Remove it, or set request.body.format=string.";
      throw new ConfigError(message, { key: "regex.patterns" });
    }
    const api = await ApiClient.open(context);
    try {
      await api.probe(new URL("/", context.config["http.api.url"]), "http.api.url");
    } finally {
      api.close();
    }
  },

  async start(context) {
    const { config } = context;
    const api = await ApiClient.open(context);
    const headers = headersOf(config);
    const replace = replacementsOf(config);
    const complete = withoutPlaceholders(context);
    const typed = withJsonTypes(config);
    const deadLetterStatuses = deadLetterStatusesOf(context);
    const statusesOfRecords = [
      ...STATUSES_OF_RECORDS,
      ...deadLetterStatuses,
      ...config["bad.record.status.codes"].map(Number),
    ];
    const reportResult = await openReporter("result", context);
    const reportError = await openReporter("error", context);
    // A batch can need several requests. When it comes again, those that succeeded must not be repeated.
    const sent = new WeakSet<SinkRecord>();
    return {
      batchSizeMax: config["batch.max.size"],
      close: () => api.close(),
      rowOf(record) {
        // A POST adds to a resource, and the other methods replace it.
        if (!namesResource(config) || config["request.method"] === "POST") return undefined;
        if (record.value === null && config["behavior.on.null.values"] !== "delete") return undefined;
        return { table: "", key: expandUrl(config["http.api.url"], (name) => variableOf(record, name)).href };
      },
      async put(records) {
        const unsent = records.filter((record) => !sent.has(record));
        for (const { url, method, records: batch } of requestsOf(unsent, context)) {
          const body = method === "DELETE" ? undefined : bodyOf(batch.map(complete).map(typed), config, replace);
          const response = await api.request({ method, url, headers, body }, () =>
            context.traceRequest?.(batch, { method, url }),
          );
          const isAlreadyDeleted = method === "DELETE" && STATUSES_OF_MISSING.includes(response.status);
          if (response.status >= 300 && !isAlreadyDeleted) {
            const message = api.statusMessage(response, url);
            if (!statusesOfRecords.includes(response.status)) {
              const remedy = ` Check http.api.url, or create the resource. If it is gone for good, add ${response.status} to bad.record.status.codes.`;
              throw new ConfigError(message + (STATUSES_OF_MISSING.includes(response.status) ? remedy : ""));
            }
            // The worker splits the batch, so that only the record at fault is skipped.
            if (batch.length > 1) throw new DataError(message);
            const isDescribed = config["report.errors.as"] === "error_string";
            await reportError?.(
              batch,
              response.status,
              isDescribed ? message : api.withoutCredentials(response.body.toString()),
            );
            if (config["behavior.on.error"] === "fail" || deadLetterStatuses.includes(response.status))
              throw new DataError(message);
            context.log.warn(`The record at ${positionOf(batch[0]!)} is skipped. ${message}`);
          } else {
            await reportResult?.(batch, response.status, response.body.toString());
          }
          for (const record of batch) sent.add(record);
        }
      },
    };
  },
});

/**
 * Returns the statuses of a missing resource if they count as a record's fault. A wrong URL makes every resource missing, so by
 * default they do only if a dead-letter topic keeps the record.
 */
function deadLetterStatusesOf({ config, properties }: Context<Settings>): number[] {
  const keepsRecord =
    properties["errors.tolerance"]?.trim().toLowerCase() === "all" && properties["errors.deadletterqueue.topic.name"];
  return namesResource(config) && keepsRecord ? STATUSES_OF_MISSING : [];
}

function namesResource(config: Settings): boolean {
  return /\$\{(?!topic\})/.test(config["http.api.url"]);
}

function headersOf(config: Settings): Record<string, string> {
  const type = config["request.body.format"] === "json" ? "application/json" : "text/plain; charset=utf-8";
  return {
    "content-type": type,
    ...Object.fromEntries(parseHeaders(config.headers, config["header.separator"], "headers")),
  };
}

/** Neighboring records with the same URL share a request. */
function requestsOf(records: readonly SinkRecord[], { config, log }: Context<Settings>) {
  const requests: { url: URL; method: string; batchKey: string; records: SinkRecord[] }[] = [];
  const onNull = config["behavior.on.null.values"];
  for (const record of records) {
    if (record.value === null && onNull !== "delete") {
      if (onNull === "fail") throw new DataError("The record is a tombstone, and behavior.on.null.values is fail.");
      if (onNull === "log") log.info(`The tombstone at ${positionOf(record)} is skipped.`);
      continue;
    }
    const url = expandUrl(config["http.api.url"], (name) => variableOf(record, name));
    const method = record.value === null ? "DELETE" : config["request.method"];
    const batchKey = withKeyAndTopic(config["batch.key.pattern"], record);
    const last = requests.at(-1);
    if (last?.url.href === url.href && last.method === method && last.batchKey === batchKey) last.records.push(record);
    else requests.push({ url, method, batchKey, records: [record] });
  }
  return requests;
}

function variableOf({ topic, key, value }: SinkRecord, name: string): string {
  const field = (): Value =>
    name.split(".").reduce((parent, each) => (isStruct(parent) ? fieldOf(parent, each) : null), value);
  let found: Value;
  if (name === "topic") found = topic;
  else if (name === "key") found = key;
  else found = field();
  if (found === null) throw new DataError(`The record has no value for \${${name}} in http.api.url.`);
  return textOf(found);
}

function bodyOf(
  records: readonly SinkRecord[],
  config: Settings,
  replace: ReturnType<typeof replacementsOf>,
): string | Uint8Array {
  const jsonOf = ({ value, valueSchema }: SinkRecord): string => formatJson(value, valueSchema);
  if (config["request.body.format"] === "json") {
    const isArray = config["batch.json.as.array"] || config["batch.max.size"] > 1;
    return isArray ? `[${records.map(jsonOf).join(",")}]` : jsonOf(records[0]!);
  }
  const parts = records.flatMap((record, i) => {
    const value = typeof record.value === "string" || ArrayBuffer.isView(record.value) ? record.value : jsonOf(record);
    return [config[i === 0 ? "batch.prefix" : "batch.separator"], replace ? replace(textOf(value), record) : value];
  });
  return Buffer.concat([...parts, config["batch.suffix"]].map((part) => Buffer.from(part)));
}

function positionOf({ originalTopic, partition, offset }: SinkRecord): string {
  return `offset ${offset} of ${originalTopic}-${partition}`;
}
