// Compares two versions of a subject, or a new schema with the subject's versions.
import type { SchemaCheck, SchemaComparison } from "@moldau/console-api";
import { compareSchemas, type RegistryClient, type Schema, type SchemaVersion } from "@moldau/serdes";
import { HttpError, validateInput } from "@moldau/services-kit";
import { Type } from "@moldau/validation";
import type { UserContext } from "../access/user-context";
import { nonNegative, text } from "../input";
import type { Readers } from "../pages/page";
import { contentOf, newSchemaOf, unlessMissing } from "./subjects";

const comparisonInput = Type.Object({ subject: text, before: nonNegative, after: nonNegative });

export const comparisonReads: Readers<"schema-comparison"> = {
  async "schema-comparison"(input, ctx) {
    const registry = ctx.requireRegistry();
    const { subject, before, after } = validateInput(comparisonInput, input);
    return compare(registry, await registry.version(subject, before), await registry.version(subject, after));
  },
};

/**
 * Checks a new schema. The registry decides whether it is compatible, by the subject's level. The comparison only explains the
 * change.
 */
export async function checkSchema(input: unknown, ctx: UserContext): Promise<SchemaCheck> {
  const registry = ctx.requireRegistry();
  const { subject, schema } = newSchemaOf(input);
  const { isCompatible, messages } = await registry.check(subject, schema);
  const latest = await registry.version(subject).catch(unlessMissing);
  const existing = latest && (await registry.lookUp(subject, schema).catch(() => undefined));
  const reasons = messages.length > 0 ? messages.map(sentenceOf) : ["The registry gave no reason."];
  return {
    problems: isCompatible ? [] : reasons,
    existing: existing?.version ?? null,
    // An invalid schema has nothing to compare.
    comparison: latest ? await compare(registry, latest, schema).catch(() => null) : null,
  };
}

async function compare(registry: RegistryClient, before: SchemaVersion, after: Schema): Promise<SchemaComparison> {
  const sources = {
    before: await registry.withReferences(before, before.subject),
    after: await registry.withReferences(after, before.subject),
  };
  try {
    const found = compareSchemas(sources);
    return {
      before: { ...contentOf(before), text: found.before, version: before.version },
      after: { ...contentOf(after), text: found.after },
      backward: found.backward.map(sentenceOf),
      forward: found.forward.map(sentenceOf),
    };
  } catch (error) {
    throw new HttpError(422, `the schemas cannot be compared: ${(error as Error).message}`);
  }
}

/** Converts a registry's reason to a sentence. The registry writes it as `{errorType:'…', description:'…', additionalInfo:'…'}`. */
function sentenceOf(message: string): string {
  const version = /^\{oldSchemaVersion: (\d+)\}$/.exec(message)?.[1];
  const level = /^\{validateFields: .*compatibility: '(\w+)'\}$/.exec(message)?.[1];
  if (version !== undefined) return `The conflict is with version ${version}.`;
  if (level !== undefined) return `The compatibility level is ${level}.`;
  return /description:['"](.*?)['"](?:, additionalInfo:.*)?\}$/s.exec(message)?.[1] ?? message;
}
