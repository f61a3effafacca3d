import { decoded, type StaticDecode } from "@moldau/validation";
import { Code } from "../registry-error";
import { type Metadata, metadataJson, ruleSetJson, type RuleSet } from "./data-contracts";
import { flag, integer, list, object, oneOf, text } from "./json";

/** Selects the newest version that is not deleted. */
export const LATEST = -1;

export interface Reference {
  /** How the schema calls what it uses. */
  readonly name: string;
  readonly subject: string;
  readonly version: number;
}

/** The content that a schema id identifies. */
export interface SchemaContent {
  readonly schemaType: string;
  readonly references: readonly Reference[];
  readonly metadata?: Metadata | undefined;
  readonly ruleSet?: RuleSet | undefined;
  readonly schema: string;
}

export interface RegisteredSchema extends SchemaContent {
  readonly subject: string;
  readonly version: number;
  readonly id: number;
  readonly guid: string;
  /** The GUID in base64. Confluent's registry stores it when it has encrypted sensitive properties. */
  readonly md5?: string | undefined;
  /** When its record was written. Unit: milliseconds since 1970. */
  readonly ts?: number | undefined;
  /** Karapace stores texts with sorted keys, not as producers send them. */
  readonly isReordered?: boolean;
  deleted: boolean;
}

const reference = object(
  { name: text, subject: text, version: integer },
  ["name", "subject", "version"],
  Code.invalidSchema,
);

export const contentFields = {
  schemaType: text,
  references: list(reference),
  metadata: metadataJson,
  ruleSet: ruleSetJson,
  schema: text,
};

const schemaEntity = object({ entityPath: text, entityType: oneOf(["sr_record", "sr_field"]) }, [
  "entityPath",
  "entityType",
]);
const schemaTags = list(
  object({ schemaEntity, tags: decoded(list(text), (tags) => tags ?? []) }, ["schemaEntity", "tags"]),
);

/** The body of requests that register, look up or test a schema. */
export const schemaRequestJson = object({
  ...contentFields,
  version: integer,
  id: integer,
  schemaTagsToAdd: schemaTags,
  schemaTagsToRemove: schemaTags,
  propagateSchemaTags: flag,
});

export interface SchemaRequest extends Omit<StaticDecode<typeof schemaRequestJson>, "references"> {
  readonly subject: string;
  readonly references?: readonly Reference[] | undefined;
  readonly normalize?: boolean | undefined;
}

export const tagRequestJson = object({
  newVersion: integer,
  tagsToAdd: schemaTags,
  tagsToRemove: schemaTags,
  metadata: metadataJson,
  ruleSet: ruleSetJson,
  rulesToMerge: ruleSetJson,
  rulesToRemove: list(text),
});
export type TagRequest = StaticDecode<typeof tagRequestJson>;

/** Compares values that `read` has decoded, whose fields therefore have a fixed order. */
export const isEqual = (a: unknown, b: unknown): boolean => JSON.stringify(a) === JSON.stringify(b);

export function hasSameContent(a: SchemaContent, b: SchemaContent): boolean {
  return (
    a.schemaType === b.schemaType &&
    a.schema === b.schema &&
    isEqual([a.references, a.metadata, a.ruleSet], [b.references, b.metadata, b.ruleSet])
  );
}
