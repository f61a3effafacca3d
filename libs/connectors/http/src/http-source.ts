import { ConfigError, defineSource, errorKindOf, parseJson, type RetriableError, type Value } from "@moldau/connect";
import { ApiClient, ignoredApiKeys, unsupportedApiKeys } from "./api-client";
import { nextLinkOf, type Page, pageOf, type PagePosition } from "./paging";
import { sourceKeys, type SourceSettings } from "./source-config";
import { expand, expandUrl, parseHeaders } from "./templates";

/** Some APIs return a new cursor with every empty page. */
const EMPTY_PAGE_PAUSE_MS = 1_000;

export const httpSource = defineSource({
  name: "io.confluent.connect.http.HttpSourceConnector",
  documentation: "Polls an HTTP API that returns JSON, page by page.",
  config: sourceKeys,
  ignoredKeys: [...ignoredApiKeys, "retry.on.status.codes"],
  unsupportedKeys: {
    ...unsupportedApiKeys,
    "http.request.headers.separator": ["|"],
    "http.request.parameters.separator": ["&"],
    "http.request.sensitive.headers": [],
  },
  exactlyOnce: (config) => config["http.offset.mode"] !== "SNAPSHOT",
  tasks: ({ config }, tasksMax) =>
    entitiesOf(config)
      .slice(0, tasksMax)
      .map(() => ({})),

  async validate(context) {
    checkSettings(context.config);
    const api = await ApiClient.open(context);
    try {
      await api.probe(new URL("/", context.config.url), "url");
    } finally {
      api.close();
    }
  },

  async *read(context) {
    const { config, signal, taskId, taskCount } = context;
    const entities = entitiesOf(config)
      .filter((_, i) => i % taskCount === taskId)
      .map((name) => {
        const sourcePartition = { entity: name };
        const { offset = initialOffset(config), skip = 0 } = context.offset(sourcePartition) ?? {};
        const topic = expand(config["topic.name.pattern"], () => name);
        return { name, topic, sourcePartition, position: { offset: String(offset), skip: Number(skip) }, dueMs: 0 };
      });
    const api = await ApiClient.open(context);
    try {
      while (!signal.aborted) {
        const entity = entities.reduce((a, b) => (b.dueMs < a.dueMs ? b : a));
        const { topic, sourcePartition } = entity;
        await context.sleep(Math.max(0, entity.dueMs - performance.now()));
        try {
          const { records, next, hasMore } = await requestPage(api, entity.name, entity.position, config);
          const batch = records.map(({ value, position }) => ({
            topic,
            value,
            sourcePartition,
            sourceOffset: position,
          }));
          if (batch.length > 0 || hasMore) yield [...batch, { sourcePartition, sourceOffset: next }];
          entity.position = next;
          const nextPageMs = records.length > 0 ? 0 : Math.min(EMPTY_PAGE_PAUSE_MS, config["request.interval.ms"]);
          entity.dueMs = performance.now() + (hasMore ? nextPageMs : config["request.interval.ms"]);
        } catch (error) {
          if (signal.aborted) return;
          // The worker restarts the task after other errors, but it would not wait as long as a rate limit requires.
          const { retryAfterMs, message } = error as RetriableError;
          if (errorKindOf(error) !== "retriable" || retryAfterMs === undefined) throw error;
          context.log.warn(`${message} The next request follows in ${retryAfterMs} ms.`);
          await context.sleep(retryAfterMs);
        }
      }
    } finally {
      api.close();
    }
  },
});

function entitiesOf(config: SourceSettings): readonly string[] {
  return config["entity.names"].length > 0 ? config["entity.names"] : [""];
}

function initialOffset(config: SourceSettings): string {
  return config["http.initial.offset"] || (config["http.offset.mode"] === "SIMPLE_INCREMENTING" ? "0" : "");
}

function checkSettings(config: SourceSettings): void {
  const mode = config["http.offset.mode"];
  const require = (holds: unknown, key: keyof SourceSettings, message: string): void => {
    if (!holds) throw new ConfigError(message, { key });
  };
  const request = [
    config.url,
    config["http.request.parameters"],
    config["http.request.headers"],
    config["http.request.body"],
  ].join();
  const variables = new Set<string>();
  expand(request + config["topic.name.pattern"], (name) => String(variables.add(name)));
  const unknown = [...variables].find((name) => name !== "offset" && name !== "entityName");
  require(!unknown, "url", `\${${unknown}} is unknown. The variables are \${offset} and \${entityName}.`);
  require(!variables.has("entityName") ||
    config["entity.names"].length > 0, "topic.name.pattern", "Set topic.name.pattern to a topic, or set entity.names.");
  require(variables.has("offset") ||
    mode === "SNAPSHOT" ||
    mode ===
      "LINK_HEADER", "http.offset.mode", "The request does not contain ${offset}, so each response would repeat the last. Add it, or set http.offset.mode to SNAPSHOT.");
  require(mode !== "SIMPLE_INCREMENTING" ||
    /^\d+$/.test(initialOffset(config)), "http.initial.offset", `${mode} needs an integer in http.initial.offset.`);
  require(mode !== "CHAINING" ||
    config["http.offset.json.pointer"], "http.offset.json.pointer", `${mode} needs http.offset.json.pointer.`);
  require(mode !== "CURSOR_PAGINATION" ||
    config["http.next.page.json.pointer"], "http.next.page.json.pointer", `${mode} needs http.next.page.json.pointer.`);
  parseHeaders(config["http.request.headers"], "|", "http.request.headers");
}

async function requestPage(
  api: ApiClient,
  entityName: string,
  position: PagePosition,
  config: SourceSettings,
): Promise<Page> {
  const variables = (name: string): string => (name === "offset" ? position.offset : entityName);
  const { url: base, "http.request.parameters": parameters, "http.request.body": template } = config;
  const first = expandUrl(parameters ? `${base}${base.includes("?") ? "&" : "?"}${parameters}` : base, variables);
  const url = config["http.offset.mode"] === "LINK_HEADER" && position.offset ? new URL(position.offset, first) : first;
  // The credentials are for the configured server only.
  if (url.origin !== first.origin)
    throw new ConfigError(`The next page is at ${url.origin}, not at ${first.origin}.`, { key: "url" });

  const headers = parseHeaders(config["http.request.headers"], "|", "http.request.headers");
  const response = await api.request({
    method: config["http.request.method"],
    url,
    headers: {
      accept: "application/json",
      "user-agent": "moldau-connect",
      ...(template && { "content-type": "application/json" }),
      ...Object.fromEntries(headers.map(([name, value]) => [name, expand(value, variables)])),
    },
    body: template && expand(template, (name) => JSON.stringify(variables(name)).slice(1, -1)),
  });
  if (response.status >= 300) throw new ConfigError(api.statusMessage(response, url));
  if (response.body.length === 0) return { records: [], next: position, hasMore: false };

  let body: Value;
  try {
    body = parseJson(new TextDecoder("utf-8", { fatal: true }).decode(response.body));
  } catch (cause) {
    const type = response.headers["content-type"] ?? "unknown";
    throw new ConfigError(`The response of ${url.origin} is not JSON in UTF-8. Its content type is ${type}.`, {
      cause,
      key: "url",
    });
  }
  const link = nextLinkOf(String(response.headers.link ?? ""));
  return pageOf(body, link && new URL(link, url).href, position, config);
}
