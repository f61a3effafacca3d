/**
 * Polls an HTTP API. Each *entity* is a name that replaces `${entityName}` in the request and in the topic's name, and has its
 * own offset. A task reads one page at a time, of the entity that is due first. `http.offset.mode` decides how a page leads to
 * the next.
 */
import { decodeText } from "@moldau/base";
import { ConfigError, defineSource, errorKindOf, parseJson, reportIncident } from "@moldau/connect";
import type { Context, Position, RetriableError, Value } from "@moldau/connect";
import { incident } from "@moldau/problems";
import { ApiClient, ignoredApiKeys, unsupportedApiKeys } from "./api-client";
import { ListEnd } from "./list-end";
import { OrderedChain } from "./ordered-chain";
import { contentOf, nextLinkOf, type Page, pageOf, type PagePosition, type Response } from "./paging";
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
    const api = await ApiClient.open(context);
    try {
      const entities = entitiesOf(config)
        .filter((_, i) => i % taskCount === taskId)
        .map((name) => {
          const sourcePartition = { entity: name };
          const position = positionOf(context.offset(sourcePartition) ?? {}, config);
          const topic = expand(config["topic.name.pattern"], () => name);
          return { topic, sourcePartition, position, read: pageReader(api, { name, topic }, context), dueMs: 0 };
        });
      while (!signal.aborted) {
        const entity = entities.reduce((a, b) => (b.dueMs < a.dueMs ? b : a));
        const { topic, sourcePartition } = entity;
        await context.sleep(Math.max(0, entity.dueMs - performance.now()));
        try {
          const { records, next, hasMore } = await entity.read(entity.position);
          const batch = records.map(({ value, position }) => ({
            topic,
            value,
            sourcePartition,
            sourceOffset: position && storedOf(position),
          }));
          if (batch.length > 0 || hasMore) yield [...batch, { sourcePartition, sourceOffset: storedOf(next) }];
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
  const check = (holds: unknown, key: keyof SourceSettings, message: string): void => {
    if (!holds) throw new ConfigError(message, { key });
  };
  const variables = variablesOf(config);
  const unknown = [...variables].find((name) => name !== "offset" && name !== "entityName");
  check(!unknown, "url", `\${${unknown}} is unknown. The variables are \${offset} and \${entityName}.`);
  check(
    !variables.has("entityName") || config["entity.names"].length > 0,
    "topic.name.pattern",
    "Set topic.name.pattern to a topic, or set entity.names.",
  );
  const needsOffset =
    mode === "SIMPLE_INCREMENTING" || (mode === "CHAINING" && config["http.offset.order"] !== "increasing");
  check(
    variables.has("offset") || !needsOffset,
    "http.offset.mode",
    "The request does not contain ${offset}, so each response would repeat the last. Add it, or set http.offset.mode to SNAPSHOT.",
  );
  check(
    mode !== "SIMPLE_INCREMENTING" || /^\d+$/.test(initialOffset(config)),
    "http.initial.offset",
    `${mode} needs an integer in http.initial.offset.`,
  );
  check(
    mode !== "CHAINING" || config["http.offset.json.pointer"],
    "http.offset.json.pointer",
    `${mode} needs http.offset.json.pointer.`,
  );
  check(
    mode !== "CURSOR_PAGINATION" || config["http.next.page.json.pointer"],
    "http.next.page.json.pointer",
    `${mode} needs http.next.page.json.pointer.`,
  );
  parseHeaders(config["http.request.headers"], "|", "http.request.headers");
}

function variablesOf(config: SourceSettings): Set<string> {
  const keys = [
    "url",
    "http.request.parameters",
    "http.request.headers",
    "http.request.body",
    "topic.name.pattern",
  ] as const;
  const variables = new Set<string>();
  expand(keys.map((key) => config[key]).join(), (name) => String(variables.add(name)));
  return variables;
}

function positionOf(stored: Position, config: SourceSettings): PagePosition {
  const { offset = initialOffset(config), skip = 0, __state: state } = stored;
  const details = Object.fromEntries(new URLSearchParams(String(state ?? "")));
  return { ...details, offset: String(offset), skip: Number(skip) };
}

/**
 * Converts a position to the offset that is stored. The details beyond `offset` and `skip` go into `__state`. They are valid
 * only with this offset, so they must not survive a user's edit.
 */
function storedOf({ offset, skip, ...details }: PagePosition): Position {
  const state = new URLSearchParams(details).toString();
  return state === "" ? { offset, skip } : { offset, skip, __state: state };
}

function pageReader(
  api: ApiClient,
  { name, topic }: { name: string; topic: string },
  { config, log }: Context<SourceSettings>,
): (position: PagePosition) => Promise<Page> {
  const mode = config["http.offset.mode"];
  const request = (offset: string, link?: string) => requestPage(api, { entityName: name, offset, link }, config);
  const about = { subject: topic, topics: [topic] };
  const reportGap = (gap: { message: string; offset: string }) =>
    reportIncident(log, incident("full-page", { ...about, ...gap }));
  const chain = new OrderedChain({ request, reportGap }, config);
  const end = new ListEnd(request);
  return async (position) => {
    if (mode === "CHAINING") return chain.next(position);
    const { offset } = position;
    const isLink = mode === "LINK_HEADER" || (mode === "CURSOR_PAGINATION" && isUrl(offset, config));
    let page = pageOf(await request(offset, isLink ? offset : undefined), position, config);
    if (mode === "SIMPLE_INCREMENTING") page = await end.review(page, position);
    if (page.hasShifted) reportIncident(log, incident("newest-first", { mode, ...about }));
    return page;
  };
}

/**
 * Whether a cursor is the URL of the next page. A cursor in Base64 can start with a slash, so a relative URL needs a query,
 * or a request that has no place for a cursor.
 */
function isUrl(cursor: string, config: SourceSettings): boolean {
  return /^https?:\/\/|^(\/[^?]*)?\?/.test(cursor) || (cursor.includes("/") && !variablesOf(config).has("offset"));
}

async function requestPage(
  api: ApiClient,
  { entityName, offset, link }: { entityName: string; offset: string; link: string | undefined },
  config: SourceSettings,
): Promise<Response> {
  const variables = (name: string): string => (name === "offset" ? offset : entityName);
  const { url: base, "http.request.parameters": parameters, "http.request.body": template } = config;
  const first = expandUrl(parameters ? `${base}${base.includes("?") ? "&" : "?"}${parameters}` : base, variables);
  const url = link ? new URL(link, first) : first;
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
  if (response.body.length === 0) return { values: [], bytes: 0 };

  let body: Value;
  try {
    body = parseJson(decodeText(response.body));
  } catch (cause) {
    const type = response.headers["content-type"] ?? "unknown";
    throw new ConfigError(`The response of ${url.origin} is not JSON in UTF-8. Its content type is ${type}.`, {
      cause,
      key: "url",
    });
  }
  const { values, cursor } = contentOf(body, config);
  const isByCursor = config["http.offset.mode"] === "CURSOR_PAGINATION";
  const inHeader = isByCursor ? undefined : nextLinkOf(String(response.headers.link ?? ""));
  const next = inHeader ?? (cursor && isUrl(cursor, config) ? cursor : undefined);
  if (isByCursor && cursor && !next && !variablesOf(config).has("offset"))
    throw new ConfigError("The next page has a cursor instead of a URL. Add ${offset} to the request.", { key: "url" });
  return { values, cursor, nextUrl: next ? new URL(next, url).href : undefined, bytes: response.body.length };
}
