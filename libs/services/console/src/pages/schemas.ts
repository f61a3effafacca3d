import { HttpError, validateInput } from "@moldau/services-kit";
import type { RegistryClient } from "@moldau/serdes";
import { Type } from "@moldau/validation";
import type { UserContext } from "../access/user-context";
import { nonNegative, text } from "../input";
import { type Readers, sortedPageOf } from "./page";

const VERSIONS_MAX = 200;

const schemaInput = Type.Object({ subject: text, version: Type.Optional(nonNegative) });

export const schemaReads: Readers<"subjects" | "schema"> = {
  async subjects(input, ctx) {
    const registry = registryOf(ctx);
    const page = sortedPageOf(input, await ctx.cache.get("subjects", () => registry.subjects()), (subject) => subject);
    const rows = page.rows.map(async (subject) => {
      // It may have been deleted just now, or be closed to this user.
      const found = await registry.version(subject).catch(() => null);
      return { subject, latest: found && { version: found.version, id: found.id, type: found.schemaType ?? "AVRO" } };
    });
    return { ...page, rows: await Promise.all(rows) };
  },

  async schema(input, ctx) {
    const registry = registryOf(ctx);
    const { subject, version: requested } = validateInput(schemaInput, input);
    const [{ version, id, schemaType, schema, references = [] }, versions, config] = await Promise.all([
      registry.version(subject, requested ?? "latest"),
      registry.versions(subject),
      registry
        .request<{ compatibilityLevel?: string }>("GET", `/config/${encodeURIComponent(subject)}?defaultToGlobal=true`)
        .catch(() => undefined),
    ]);
    return {
      version,
      id,
      versions: versions.slice(-VERSIONS_MAX),
      type: schemaType ?? "AVRO",
      compatibility: config?.compatibilityLevel ?? null,
      text: schema,
      references: [...references],
    };
  },
};

function registryOf({ registry }: UserContext): RegistryClient {
  if (registry === undefined)
    throw new HttpError(404, "this console knows no schema registry: set moldau.console.schema.registry.url");
  return registry;
}
