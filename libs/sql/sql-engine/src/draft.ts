// A statement is prepared in two phases: its draft checks everything and changes nothing, and `complete` creates topics and schemas.
import {
  type CatalogChange,
  nounOf,
  quoteName,
  type Source,
  type Span,
  SqlError,
  type WithClause,
  type Name,
} from "@moldau/sql";
import { inheritedConfigs, warnOfShortLife } from "./derived-topics";
import type { NewTopicShape, TopicShape } from "./ports";
import { planSchemas } from "./schemas";
import type { Session } from "./session";

export interface Draft {
  readonly change: CatalogChange;
  complete?(): Promise<CatalogChange>;
}

/** The source that a CREATE statement replaces, or the draft of one that has nothing to do. */
export function precedentOf(
  { name, orReplace, ifNotExists }: { name: Name; orReplace: boolean; ifNotExists: boolean },
  { catalog }: Session,
): { existing: Source | undefined; skipped?: Draft } {
  const existing = catalog.sources.get(name.text);
  if (!existing || (orReplace && !ifNotExists)) return { existing };
  const message = `${nounOf(existing)} ${quoteName(name.text)} already exists.`;
  if (ifNotExists) return { existing, skipped: { change: { kind: "none", message } } };
  throw new SqlError(`${message} Use CREATE OR REPLACE, or drop it first.`, name.at);
}

/** What a WITH clause requests of a topic, which must agree with a topic that exists. */
export function requestedShape(clause: WithClause, topic: string, found: TopicShape | undefined): Partial<TopicShape> {
  const requested = {
    partitions: clause.integer("PARTITIONS"),
    replicas: clause.integer("REPLICAS", { max: 2 ** 15 - 1 }),
  };
  for (const key of ["partitions", "replicas"] as const) {
    if (found && requested[key] !== undefined && requested[key] !== found[key]) {
      throw clause.error(key.toUpperCase(), `is ${requested[key]}, but topic ${topic} exists with ${found[key]}.`);
    }
  }
  return requested;
}

export interface StorageOptions {
  readonly clause: WithClause;
  /** Undefined if the topic exists. */
  readonly newTopic: NewTopicShape | undefined;
  /** The sources of the query that writes it, if there is one. */
  readonly inputs?: readonly Source[];
  /** The RETENTION of a query's window. */
  readonly retentionMs?: number | undefined;
  readonly at: Span;
}

/** Checks a source's topic and schemas. The returned function creates them, and returns the source with their properties. */
export async function planStorage(
  source: Source,
  session: Session,
  options: StorageOptions,
): Promise<() => Promise<Source>> {
  const { clause, newTopic, inputs, at } = options;
  const { ports } = session;
  const retentionMs = clause.integer("RETENTION_MS", { min: -1, max: Number.MAX_SAFE_INTEGER }) ?? options.retentionMs;
  const tablePolicy = source.window ? "compact,delete" : "compact";
  const policy = source.kind === "STREAM" ? "delete" : tablePolicy;
  if (clause.has("RETENTION_MS") && policy === "compact") {
    throw clause.error("RETENTION_MS", "does not apply to a table without windows, whose topic is compacted.");
  }
  // With an explicit retention, the warning that the retention of a source is unknown does not apply.
  const inherited =
    inputs && newTopic
      ? await inheritedConfigs(source, inputs, retentionMs === undefined ? session : { ...session, warn: undefined })
      : {};
  // Brokers reject a local retention that exceeds the whole one.
  if (retentionMs !== undefined && retentionMs >= 0 && retentionMs < Number(inherited["local.retention.ms"]))
    delete inherited["local.retention.ms"];
  const isDerived = inputs !== undefined || source.changeFormat !== undefined;
  if (!newTopic && retentionMs === undefined && isDerived) await warnOfShortLife(source, inputs ?? [], session);
  const configs = {
    ...inherited,
    "cleanup.policy": policy,
    ...(retentionMs === undefined ? {} : { "retention.ms": String(retentionMs) }),
  };
  if (!newTopic && clause.has("RETENTION_MS")) {
    const actual = Number((await ports.topics.configs(source.topic)).values["retention.ms"]);
    if (actual !== retentionMs)
      throw clause.error("RETENTION_MS", `is ${retentionMs}, but topic ${source.topic} exists with ${actual}.`);
  }
  const register = await planSchemas(source, ports.registry, inputs !== undefined, at);
  return async () =>
    register({ ...source, ...(newTopic && (await ports.topics.create(source.topic, newTopic, configs))) });
}
