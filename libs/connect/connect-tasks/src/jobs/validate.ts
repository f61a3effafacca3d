import type { ConfigProblem, Properties } from "@moldau/connect";
import type { KeyInfo, ValidatedKey, Validation } from "../api";
import { assemble, type Connector, readsTopic } from "../connector/connector";
import type { Findings } from "../connector/findings";
import { describePlugin } from "../thread/plugins";
import { briefly, type Scope } from "../thread/scope";
import { withinTimeLimit } from "./task-configs";

/**
 * Validates a connector's configuration, and returns the problems in total and by key. With `connect`, it also tests the
 * connections to the external system and the registry.
 */
export async function validate(
  properties: Properties,
  scope: Scope,
  { connect }: { connect: boolean },
): Promise<Validation & { hidesData: boolean }> {
  const { findings, plugin, connector } = await assemble(properties, scope);
  if (connector && connect) {
    await Promise.all([testConnections(connector, findings), briefly(warnOfMissingTopics(connector, findings))]);
  }
  const { warnings } = findings;
  const errors = [...findings.errors, ...findings.unused];
  const definitions = new Map<string, KeyInfo | undefined>(findings.keys.map((key) => [key.name, key]));
  // A key with a problem is listed even if it has no definition.
  for (const { key } of [...errors, ...warnings]) definitions.set(key, definitions.get(key));
  const messagesOf = (problems: readonly ConfigProblem[], name?: string) =>
    problems.filter(({ key }) => key === (name ?? key)).map(({ message }) => message);
  return {
    plugin: plugin && describePlugin(plugin),
    hidesData: connector !== undefined && hidesData(connector),
    errors: messagesOf(errors),
    warnings: messagesOf(warnings),
    keys: [...definitions].map(([name, definition]): ValidatedKey => {
      const given = [name, ...(definition?.aliases ?? [])].find((each) => Object.hasOwn(properties, each));
      return {
        definition,
        name,
        value: given === undefined ? (definition?.default?.toString() ?? null) : properties[given]!,
        recommendedValues: definition?.values ?? [],
        errors: messagesOf(errors, name),
        warnings: messagesOf(warnings, name),
      };
    }),
  };
}

function hidesData(connector: Connector): boolean {
  const { plugin, context } = connector;
  return connector.hidesData || (plugin.kind === "sink" && plugin.ruleCheck?.(context) !== undefined);
}

async function testConnections({ plugin, context, codec, admin, scope }: Connector, findings: Findings): Promise<void> {
  const test = (where: { key: string; prefix?: string }, work: () => unknown) =>
    findings.attempt(where, () => withinTimeLimit(scope, work));
  const override = Object.keys(context.properties).find((key) =>
    /^admin\.override\.(?:bootstrap|sasl|ssl|security)\./.test(key),
  );
  // The caller gets the plug-in's warnings, which would otherwise be only in the worker's log.
  const warn = (message: string) => void findings.warnings.push({ key: "connector.class", message: String(message) });
  await Promise.all([
    test({ key: "connector.class" }, () => plugin.validate?.({ ...context, log: { ...context.log, warn } })),
    ...(["key", "value"] as const).map((part) =>
      test({ key: `${part}.converter`, prefix: `${part}.converter.` }, () => codec.steps[part].converter.check?.()),
    ),
    override && test({ key: override }, () => admin.describeCluster()),
  ]);
}

/** A sink waits for its topics without an error, which would hide a misspelled name. */
async function warnOfMissingTopics({ plugin, common, admin }: Connector, { warnings }: Findings): Promise<void> {
  if (plugin.kind !== "sink" || plugin.openFeed) return;
  const names = (await admin.listTopics().catch(() => undefined))?.map(({ name }) => name);
  if (names === undefined) return;
  const missing = common.topics.filter((topic) => !names.includes(topic));
  if (missing.length > 0) {
    const message = `The connector will wait for these topics, which do not exist or which it may not describe: ${missing.join(", ")}.`;
    warnings.push({ key: "topics", message });
  } else if (!names.some((name) => readsTopic(common, name))) {
    warnings.push({ key: "topics.regex", message: "No topic matches topics.regex yet. It must match a whole name." });
  }
}
