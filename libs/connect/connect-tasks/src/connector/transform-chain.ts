import { ConfigError, errorKindOf, withPrefix } from "@moldau/connect";
import type {
  ApplyTransform,
  ConfigDefinition,
  ConfigProblem,
  ConnectRecord,
  Predicate,
  Properties,
  Transform,
} from "@moldau/connect";
import { parseSection } from "../keys/sections";
import type { Scope } from "../thread/scope";
import { blame, type Step } from "./failures";
import type { Findings } from "./findings";

type Test = (record: ConnectRecord) => boolean;

interface Link extends Step {
  readonly apply: ApplyTransform;
  /** The start of its keys. */
  readonly prefix: string;
  /** Set if the transform hides data only in the topics that a predicate names. */
  readonly hidesIn?: { readonly test: Test; readonly key: string } | undefined;
}

export interface TransformChain {
  readonly transform: ApplyTransform;
  /** Returns the classes of the transforms that change the topic of a record. */
  routersOf(this: void, record: ConnectRecord): string[];
  /** Returns a problem for each transform that hides data, but whose predicate matches none of these topics. */
  unmatchedPredicates(this: void, topics: readonly string[]): ConfigProblem[];
  /** Whether one of the transforms masks or removes fields. */
  readonly hidesData: boolean;
}

const typeKey = { type: { type: "class", required: true, documentation: "The name of the plug-in." } } as const;
const conditionKeys = {
  predicate: { type: "string", documentation: "The name of a predicate that selects the records to transform." },
  negate: { type: "boolean", default: false, documentation: "Whether the predicate is inverted." },
} as const satisfies ConfigDefinition;

/**
 * Builds the function that applies a connector's transforms in order (KIP-66, KIP-585), and that throws `BadRecord` if one
 * fails. Errors of the configuration go to `findings`.
 */
export async function createTransformChain(
  aliases: { readonly transforms: readonly string[]; readonly predicates: readonly string[] },
  properties: Properties,
  scope: Scope,
  findings: Findings,
): Promise<TransformChain> {
  const catalog = await scope.worker.catalog;

  async function findAndConfigure<P extends Transform | Predicate>(
    prefix: string,
    kind: P["kind"],
    own: ConfigDefinition,
  ) {
    const type = findings.parse({ config: typeKey }, properties, { prefix, isForeign: () => true })?.type;
    const where = { key: `${prefix}type`, prefix };
    const plugin = type && (await findings.attempt(where, () => catalog.find(type, [kind]) as P));
    if (!plugin) return undefined;
    const isForeign = (key: string) => key === "type" || key === "plugin.version";
    const config = findings.parse({ ...plugin, config: { ...own, ...plugin.config } }, properties, {
      prefix,
      isForeign,
    });
    return config && { plugin, config, where };
  }

  const tests = new Map<string, Test | undefined>();
  for (const alias of aliases.predicates) {
    const found = await findAndConfigure<Predicate>(`predicates.${alias}.`, "predicate", {});
    tests.set(alias, found && (await findings.attempt(found.where, () => found.plugin.create(found.config))));
  }

  const links: Link[] = [];
  let hidesData = false;
  for (const alias of aliases.transforms) {
    const prefix = `transforms.${alias}.`;
    const found = await findAndConfigure<Transform>(prefix, "transformation", conditionKeys);
    if (found === undefined) continue;
    const { plugin, config, where } = found;
    const apply = await findings.attempt(where, () => plugin.create(config, withPrefix(properties, prefix), scope.log));
    const { predicate, negate } = parseSection({ config: conditionKeys }, properties, prefix).config;
    const lacksPredicate = predicate ? !tests.has(predicate) : negate;
    if (lacksPredicate) {
      const message = `${prefix}predicate must be one of the names in the key predicates.`;
      findings.errors.push({ key: `${prefix}predicate`, message });
    }
    const test = predicate ? tests.get(predicate) : undefined;
    if (apply === undefined) continue;
    hidesData ||= plugin.hidesData === true;
    const namesTopics = !negate && properties[`predicates.${predicate}.type`]?.trim().endsWith("TopicNameMatches");
    links.push({
      prefix,
      hidesIn: plugin.hidesData && test && namesTopics ? { test, key: `predicates.${predicate}.pattern` } : undefined,
      stage: "TRANSFORMATION",
      className: plugin.name,
      label: `The transform ${alias}`,
      apply: test ? (record) => (Boolean(test(record)) === negate ? record : apply(record)) : apply,
    });
  }

  for (const key of Object.keys(properties)) {
    const list = /^(transforms|predicates)\./.exec(key)?.[1] as keyof typeof aliases | undefined;
    if (list === undefined || aliases[list].some((alias) => key.startsWith(`${list}.${alias}.`))) continue;
    const message = `${key} has no effect, because the key ${list} does not list its name. List it, or remove the key.`;
    findings.unused.push({ key, message });
  }
  return {
    transform: (record) => applyAll(links, record),
    routersOf: (record) => routersOf(links, record),
    unmatchedPredicates: (topics) => unmatchedPredicates(links, topics),
    hidesData,
  };
}

function unmatchedPredicates([link, ...later]: readonly Link[], topics: readonly string[]): ConfigProblem[] {
  if (link === undefined || topics.length === 0) return [];
  const records = topics.map((topic) => ({ topic, value: null }));
  if (link.hidesIn && !records.some(link.hidesIn.test)) {
    const { key } = link.hidesIn;
    const message = `${link.label} would hide nothing, because ${key} matches no topic. It must match a whole name, such as ${topics[0]}.`;
    return [{ key, message }];
  }
  if (link.className.endsWith(".RegexRouter"))
    return unmatchedPredicates(
      later,
      records.map((record) => link.apply(record)!.topic),
    );
  // Only real records show where another router sends them.
  return /Router$|Topic/.test(link.className) ? [] : unmatchedPredicates(later, topics);
}

function routersOf([link, ...later]: readonly Link[], record: ConnectRecord): string[] {
  const result = link && applyAll([link], record);
  if (!result) return [];
  return [...(result.topic === record.topic ? [] : [link.className]), ...routersOf(later, result)];
}

function applyAll(links: readonly Link[], given: ConnectRecord): ConnectRecord | null {
  let record = given;
  for (const link of links) {
    try {
      const result = link.apply(record);
      if (result === null) return null;
      if (typeof result?.topic !== "string")
        throw new Error("A transform must return a record or null, without waiting.");
      record = result;
    } catch (error) {
      if (errorKindOf(error) !== "config") throw blame(link, error);
      const { message, key = "type" } = error as ConfigError;
      throw new ConfigError(`${link.label} does not fit a record of ${record.topic}. ${message}`, {
        key: link.prefix + key,
        cause: error,
      });
    }
  }
  return record;
}
