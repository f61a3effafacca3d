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
      const found = (kind: "errors" | "warnings") =>
        configs.flatMap(
          ({ value }) => value?.[kind]?.map((text) => `${value.name}: ${withoutSecrets(text, config)}`) ?? [],
        );
      const isCreated = (text: string) =>
        text.startsWith("topics.regex:")
          ? plan.some((each) => createsMatch(each, config["topics.regex"]!))
          : /^topics:/.test(text) &&
            plan.some(({ type, name }) => (type === "topic" || type === "sql") && text.includes(name));
      for (const text of found("warnings")) if (!isCreated(text)) warn(about(change, text));
      if (found("errors").length > 0) throw new Error(found("errors").join(" "));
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

/** A source's topics depend on its database, so only their prefix is compared with the literal start of the pattern. */
function createsMatch({ type, name, declared }: Change, pattern: string): boolean {
  const prefix = type === "connector" ? declared?.fields["topic.prefix"] : undefined;
  if (prefix) return pattern.replace(/^\^|\\/g, "").startsWith(prefix);
  return declared !== undefined && (type === "topic" || type === "sql") && new JavaPattern(pattern).matches(name);
}
