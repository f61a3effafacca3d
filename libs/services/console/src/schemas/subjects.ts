// Subjects, their versions and their compatibility levels.
import { compatibilityLevels, languages, type SchemaContent } from "@moldau/console-api";
import { exampleOf } from "@moldau/schema-codecs";
import { printJson, type Schema, SchemaRegistryError, type SchemaVersion } from "@moldau/serdes";
import { HttpError, validateInput } from "@moldau/services-kit";
import { integerLike, nullable, stringEnum, Type } from "@moldau/validation";
import { nonNegative, text } from "../input";
import { filterOf, type Readers, sortedPageOf, type Writers } from "../pages/page";

const SCHEMAS_A_REQUEST = 200;
const VERSIONS_MAX = 200;

const versionInput = Type.Object({ subject: text, version: Type.Optional(nonNegative), message: Type.Optional(text) });
const scopeInput = Type.Object({ subject: Type.Optional(text) });
const levelInput = Type.Object({ level: nullable(stringEnum(compatibilityLevels)) });
const newSchemaInput = Type.Object({
  subject: text,
  type: stringEnum(["AVRO", "JSON", "PROTOBUF"]),
  text: Type.String(),
  references: Type.Array(Type.Object({ name: text, subject: text, version: integerLike({ minimum: -1 }) })),
});

interface Config {
  compatibilityLevel: string;
}

export const schemaReads: Readers<"subjects" | "schema" | "schema-example" | "compatibility"> = {
  async subjects(input, ctx) {
    const registry = ctx.requireRegistry();
    const subjects = await ctx.cache.get("subjects", () => registry.subjects());
    const readRow = async (subject: string) => {
      // It may have been deleted just now, or be closed to this user.
      const found = await registry.version(subject).catch(() => null);
      return { subject, latest: found && { version: found.version, id: found.id, type: found.schemaType ?? "AVRO" } };
    };
    const readLanguages = async () => {
      const found = new Map<string, string | undefined>();
      for (let offset = 0; offset < subjects.length;) {
        const path = `/schemas?subjectPrefix=:*:&latestOnly=true&offset=${offset}&limit=${SCHEMAS_A_REQUEST}`;
        const schemas = await registry.request<SchemaVersion[]>("GET", path);
        if (schemas.length === 0) break;
        for (const { subject, schemaType = "AVRO" } of schemas) found.set(subject, languages[schemaType]);
        offset += schemas.length;
      }
      return found;
    };
    // The languages come with the texts of all subjects, so they are read only for a filter that names one.
    const wanted = filterOf(input);
    const namesLanguage =
      wanted.length > 2 && Object.values(languages).some((name) => name.toLowerCase().includes(wanted));
    const known = namesLanguage ? await ctx.cache.get("languages", readLanguages, { isCostly: true }) : undefined;
    const page = sortedPageOf(input, subjects, (subject) => [subject, known?.get(subject)]);
    const rows = page.rows.map(readRow);
    return { ...page, rows: await Promise.all(rows) };
  },

  async schema(input, ctx) {
    const registry = ctx.requireRegistry();
    const { subject, version } = validateInput(versionInput, input);
    const [found, versions, config] = await Promise.all([
      registry.version(subject, version),
      registry.versions(subject),
      registry.request<Config>("GET", `${configPath(subject)}?defaultToGlobal=true`).catch(() => undefined),
    ]);
    return {
      ...contentOf(found),
      version: found.version,
      id: found.id,
      versions: versions.slice(-VERSIONS_MAX),
      compatibility: config?.compatibilityLevel ?? null,
    };
  },

  async "schema-example"(input, ctx) {
    const registry = ctx.requireRegistry();
    const { subject, version, message } = validateInput(versionInput, input);
    const [found, versions] = await Promise.all([registry.version(subject, version), registry.versions(subject)]);
    const example = exampleOf(await registry.withReferences(found, subject), { message, nowMs: Date.now() });
    return {
      id: found.id,
      version: found.version,
      versions: versions.slice(-VERSIONS_MAX),
      type: contentOf(found).type,
      text: printJson(example.value, 2),
      message: example.message,
      messages: [...example.messages],
    };
  },

  async compatibility(input, ctx) {
    const registry = ctx.requireRegistry();
    const path = configPath(validateInput(scopeInput, input).subject);
    const own = await registry.request<Config>("GET", path).catch(unlessMissing);
    const { compatibilityLevel: level } =
      own ?? (await registry.request<Config>("GET", `${path}?defaultToGlobal=true`));
    return { level, isOwn: own !== undefined };
  },
};

export const schemaWrites: Writers<"register-schema" | "set-compatibility"> = {
  /** The registry checks compatibility again, so a version that was added since the user's check is considered. */
  async "register-schema"(input, ctx) {
    const { subject, schema } = newSchemaOf(input);
    return { version: (await ctx.requireRegistry().register(subject, schema)).version };
  },

  async "set-compatibility"(input, ctx) {
    const registry = ctx.requireRegistry();
    const path = configPath(validateInput(scopeInput, input).subject);
    const { level } = validateInput(levelInput, input);
    if (level === null) {
      const own = await registry.request<Config>("GET", path).catch(unlessMissing);
      if (own === undefined) return;
      // DELETE would also remove the other settings, such as `normalize`.
      if (Object.keys(own).length === 1) return void (await registry.request("DELETE", path));
    }
    await registry.request("PUT", path, { compatibility: level });
  },
};

export function newSchemaOf(input: unknown): { subject: string; schema: Schema } {
  const { subject, type, text: schema, references } = validateInput(newSchemaInput, input);
  return { subject, schema: { schemaType: type, schema, references } };
}

export function contentOf({ schemaType = "AVRO", schema, references = [] }: Schema): SchemaContent {
  return { type: schemaType, text: schema, references: [...references] };
}

export function unlessMissing(error: unknown): undefined {
  if (!(error instanceof SchemaRegistryError) || error.status !== 404) throw error;
}

function configPath(subject: string | undefined): string {
  // As a path segment, these names would select the registry's default instead of a subject.
  if (subject !== undefined && /^\.{0,2}$/.test(subject)) throw new HttpError(400, `"${subject}" is not a subject`);
  return subject === undefined ? "/config" : `/config/${encodeURIComponent(subject)}`;
}
