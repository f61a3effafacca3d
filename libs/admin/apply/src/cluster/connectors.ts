// The driver of `moldau apply` for connectors, which uses the REST API of Kafka Connect. A connector's fields are its
// configuration, and its state under the key `STATE`. Workers may return `HIDDEN` in place of a secret.
//
// A capture is a source connector that keeps one compacted topic for each table of a database. A copy (`moldau connect copy`)
// is a source and a sink that together replicate a database.
import { createHash } from "node:crypto";
import { JavaPattern } from "@moldau/base";
import { isCapture, isSinkOfCopy, remainingSlotWarning, sinkNameOfCopy } from "@moldau/extensions";
import { connectorPath } from "@moldau/http-client";
import { shownInPlan, withoutSecrets } from "../planner/redact";
import { type Change, type Fields, fieldsFrom, HIDDEN, STATE } from "../planner/resource";
import { becomesCapture } from "../planner/risks";
import { isSame } from "../planner/values";
import { about, type Warn } from "../problems";
import { type Driver, newValues } from "./driver";
import { type JsonApi, unlessNotFound } from "./json-api";

interface Status {
  readonly connector: { state: string };
  readonly tasks: readonly { state: string }[];
}

interface Validation {
  readonly configs: readonly { value: { name: string; errors: string[]; warnings?: string[] } | null }[];
}

/** The last segment of the REST path that puts a connector into each state. */
const VERBS: Fields = { running: "resume", paused: "pause", stopped: "stop" };

/** A worker replaces the whole configuration, so the keys that others have set are sent again. */
function configOf(change: Change): Fields {
  const stored = change.observed?.fields ?? {};
  const config = { ...stored, ...change.declared!.fields, ...newValues(change) };
  for (const [key, to] of Object.entries(config)) {
    if (!to?.includes(HIDDEN)) continue;
    if (!isSame("connector", { from: stored[key], to }))
      throw new Error(`${key} contains ${HIDDEN}; replace it with a reference such as \${env:NAME}`);
    config[key] = stored[key]!;
  }
  return fieldsFrom({ ...config, name: change.name, [STATE]: undefined });
}

/** Everybody who may run diff can read this hash, so it covers only the values that are known not to be secret. */
function revisionOf(config: Fields): string {
  const shown = Object.entries(fieldsFrom(config)).map(([key, value]) => `${key}=${shownInPlan(key, value)}`);
  return createHash("sha256").update(shown.sort().join("\n")).digest("base64url");
}

export function connectorDriver(api: () => JsonApi, warn: Warn): Driver {
  const send = <T>(method: string, path: string, config: Fields, body: object = config) =>
    api()
      .call<T>(method, path, body)
      .catch((error: Error) => {
        throw new Error(withoutSecrets(error.message, config));
      });
  const storedConfig = (name: string) =>
    api()
      .call<Fields>("GET", `${connectorPath(name)}/config`)
      .catch(unlessNotFound);
  /** A change of the state alone skips validation, so that a connector can be paused while its external system is down. */
  const changesConfig = ({ differences, action }: Change) =>
    action !== "delete" && differences.some(({ key }) => key !== STATE);

  async function sinkOfCopy(name: string, source: Fields): Promise<Fields | undefined> {
    const sinkName = sinkNameOfCopy(name, source);
    const sink = sinkName === undefined ? undefined : await storedConfig(sinkName);
    return isSinkOfCopy(sink, source) ? sink : undefined;
  }

  /**
   * Deletes a connector or capture, but keeps its topics, because removing a file must not delete data. A new capture with this
   * name repairs them.
   */
  async function remove(change: Change): Promise<void> {
    const config = change.observed?.fields ?? {};
    const path = `/captures/${encodeURIComponent(change.name)}?keepTopics=true&force=true`;
    const removal = isCapture(config)
      ? await api().call<{ warnings: string[] }>("DELETE", path).catch(unlessNotFound)
      : undefined;
    if (removal === undefined) await api().call("DELETE", connectorPath(change.name));
    for (const text of removal?.warnings ?? [remainingSlotWarning(config)]) if (text) warn(about(change, text));
  }

  return {
    list: () => api().call("GET", "/connectors"),

    async read(name, declared) {
      const config = await storedConfig(name);
      if (config === undefined) return undefined;
      const status = await api()
        .call<Status>("GET", `${connectorPath(name)}/status`)
        .catch(unlessNotFound);
      const state = status?.connector.state.toLowerCase() ?? "";
      const hasFailed = status && [status.connector, ...status.tasks].some((each) => each.state === "FAILED");
      const isConverted = declared !== undefined && becomesCapture(declared.fields, config);
      return {
        fields: fieldsFrom({ ...config, name: undefined, [STATE]: state in VERBS ? state : "running" }),
        revision: revisionOf(config),
        hidesSecret: Object.entries(declared?.fields ?? {}).some(
          ([key, value]) => config[key]?.includes(HIDDEN) && !value.includes(HIDDEN),
        ),
        sinkOfCopy: isConverted ? await sinkOfCopy(name, config) : undefined,
        warning: hasFailed ? `it has failed; see moldau connect show ${name}` : undefined,
      };
    },

    async check(change, plan) {
      if (!changesConfig(change)) return;
      const config = configOf(change);
      const path = `/connector-plugins/${encodeURIComponent(config["connector.class"]!)}/config/validate`;
      const { configs } = await send<Validation>("PUT", path, config);
      const messagesOf = (kind: "errors" | "warnings") =>
        configs.flatMap(
          ({ value }) => value?.[kind]?.map((text) => `${value.name}: ${withoutSecrets(text, config)}`) ?? [],
        );
      for (const text of messagesOf("warnings"))
        if (!isAboutPlannedTopic(text, config, plan)) warn(about(change, text));
      if (messagesOf("errors").length > 0) throw new Error(messagesOf("errors").join(" "));
    },

    async write(change) {
      const { name, action } = change;
      if (action === "delete") return remove(change).catch(unlessNotFound);
      const config = configOf(change);
      const state = newValues(change)[STATE];
      if (action === "create")
        return send("POST", "/connectors", config, { name, config, initial_state: state?.toUpperCase() });
      // The connector never runs with a configuration that is not meant to run.
      if (state && state !== "running") await api().call("PUT", `${connectorPath(name)}/${VERBS[state]}`);
      if (changesConfig(change)) await send("PUT", `${connectorPath(name)}/config`, config);
      if (state === "running") await api().call("PUT", `${connectorPath(name)}/resume`);
    },
  };
}

/** Whether a worker's warning about a sink's topics is obsolete, because the same plan provides such a topic. */
function isAboutPlannedTopic(warning: string, config: Fields, plan: readonly Change[]): boolean {
  if (warning.startsWith("topics.regex:")) return plan.some((each) => createsMatch(each, config["topics.regex"]!));
  if (!warning.startsWith("topics:")) return false;
  return plan.some(({ type, name }) => (type === "topic" || type === "sql") && warning.includes(name));
}

/**
 * Whether the change provides a topic that `pattern` matches. A source's topics depend on its database, so only their prefix is
 * compared with the literal start of the pattern.
 */
function createsMatch({ type, name, declared }: Change, pattern: string): boolean {
  const prefix = type === "connector" ? declared?.fields["topic.prefix"] : undefined;
  if (prefix) return pattern.replace(/^\^|\\/g, "").startsWith(prefix);
  const providesTopic = type === "topic" || type === "sql";
  return declared !== undefined && providesTopic && new JavaPattern(pattern).matches(name);
}
