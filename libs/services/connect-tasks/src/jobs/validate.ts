import type { ConfigProblem, Properties } from "@moldau/connect";
import type { KeyInfo, ValidatedKey, Validation } from "../api";
import { assemble, type Connector } from "../connector/connector";
import type { Findings } from "../connector/findings";
import { describePlugin } from "../thread/plugins";
import type { Scope } from "../thread/scope";
import { withinTimeLimit } from "./task-configs";

export async function validate(
  properties: Properties,
  scope: Scope,
  { connect }: { connect: boolean },
): Promise<Validation> {
  const { findings, plugin, connector } = await assemble(properties, scope);
  if (connector && connect) await testConnections(connector, findings);
  const { errors, warnings } = findings;
  const definitions = new Map<string, KeyInfo | undefined>(findings.keys.map((key) => [key.name, key]));
  for (const { key } of [...errors, ...warnings]) definitions.set(key, definitions.get(key));
  const messagesOf = (problems: readonly ConfigProblem[], name?: string) =>
    problems.filter(({ key }) => key === (name ?? key)).map(({ message }) => message);
  return {
    plugin: plugin && describePlugin(plugin),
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

async function testConnections({ plugin, context, codec, admin, scope }: Connector, findings: Findings): Promise<void> {
  const test = (where: { key: string; prefix?: string }, work: () => unknown) =>
    findings.attempt(where, () => withinTimeLimit(scope, work));
  const override = Object.keys(context.properties).find((key) =>
    /^admin\.override\.(?:bootstrap|sasl|ssl|security)\./.test(key),
  );
  await Promise.all([
    test({ key: "connector.class" }, () => plugin.validate?.(context)),
    ...(["key", "value"] as const).map((part) =>
      test({ key: `${part}.converter`, prefix: `${part}.converter.` }, () => codec.steps[part].converter.check?.()),
    ),
    override && test({ key: override }, () => admin.describeCluster()),
  ]);
}
