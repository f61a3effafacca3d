import {
  BACKWARD,
  changeTags,
  checkSize,
  FORWARD,
  type NamedText,
  SchemaError,
  type SchemaTags,
  shortened,
  tagsOf,
} from "@moldau/schema-language";
import { Code, RegistryError } from "../registry-error";
import { avro } from "./avro";
import { jsonSchema } from "./json-schema";
import type { CompatibilityPolicy, Language, ParseOptions } from "./language";
import { protobuf } from "./protobuf";

export type { CompatibilityPolicy, NamedText, ParseOptions, SchemaTags };

const languages = new Map<string, Language<unknown>>([
  ["AVRO", avro],
  ["JSON", jsonSchema],
  ["PROTOBUF", protobuf],
]);

export const schemaTypes = [...languages.keys()];

export interface SchemaText {
  readonly schemaType: string;
  readonly schema: string;
}

export interface ParsedSchema {
  readonly schemaType: string;
  /** The canonical text, which is equal for schemas that differ only in layout. */
  readonly text: string;
  /**
   * Another spelling of a Protobuf descriptor: Confluent's registry stores it without its custom options, and a lookup
   * must find that too.
   */
  readonly confluentText?: string;
  readonly references: readonly NamedText[];
  /** The parsed schema, in the representation of its language. */
  readonly parsed: unknown;
}

/**
 * `references` are the direct and indirect references, each after its dependencies.
 * @throws RegistryError with the problem and its position
 */
export function parse(
  { schemaType, schema }: SchemaText,
  references: readonly NamedText[] = [],
  options: ParseOptions = {},
): ParsedSchema {
  return inLanguage(schemaType, (language) => {
    checkSize(
      "the schema with its references",
      references.reduce((sum, each) => sum + each.schema.length, schema.length),
    );
    return { schemaType, references, ...language.parse(schema, references, options) };
  });
}

export interface ComparisonOptions {
  readonly policy?: CompatibilityPolicy;
  /** Affects only the messages. It is "old" when forward compatibility is checked. */
  readonly readerIs?: "new" | "old";
}

/**
 * The reasons why `reader` cannot read data of `writer`, with possible remedies; empty if the schemas are compatible.
 * @throws RegistryError if the schemas are too large to compare
 */
export function problems(
  reader: ParsedSchema,
  writer: ParsedSchema,
  { policy = "STRICT", readerIs = "new" }: ComparisonOptions = {},
): string[] {
  if (reader.schemaType !== writer.schemaType) {
    return [
      `Incompatible because of different schema type: ${reader.schemaType} cannot read ${writer.schemaType}; use another subject`,
    ];
  }
  const sides = readerIs === "new" ? BACKWARD : FORWARD;
  const found = inLanguage(reader.schemaType, (language) =>
    language.compare(reader.parsed, writer.parsed, sides, policy),
  );
  // Tools search Confluent's messages for the type with its quotes, which differ by language.
  const quoted = (text: string) => (reader.schemaType === "AVRO" ? `'${text}'` : `"${text}"`);
  return found.map(({ kind, path, message }) => {
    const description = `at ${shortened(path, 1000)}: ${shortened(message, 2000)}`;
    return `{errorType:${quoted(kind)}, description:${quoted(description)}}`;
  });
}

/** `resolved` for Avro, `serialized` and `ignore_extensions` for Protobuf. Any other format gives the plain text. */
export function formatted({ schemaType, parsed, text }: ParsedSchema, format: string | undefined): string {
  return inLanguage(schemaType, (language) => language.format(parsed, format?.toLowerCase() ?? "")) ?? text;
}

/** The names that the metadata property `confluent:reserved` is checked against. */
export function topLevelFields({ schemaType, parsed }: ParsedSchema): string[] {
  return inLanguage(schemaType, (language) => language.topLevelFields(parsed));
}

/** The records and fields that have tags in the schema's own text. */
export function tagsIn({ schemaType, text }: ParsedSchema): SchemaTags[] {
  return inLanguage(schemaType, (language) => tagsOf(language.edit(text).places));
}

/**
 * The text of the schema after tags are added, then removed.
 * @throws RegistryError if a path leads to no record or field
 */
export function withTags(
  { schemaType, text, references }: ParsedSchema,
  add: readonly SchemaTags[],
  remove: readonly SchemaTags[],
): string {
  return inLanguage(schemaType, (language) => {
    const copy = language.edit(text);
    changeTags(copy.places, add, remove);
    return language.parse(copy.print(), references, {}).text;
  });
}

function inLanguage<T>(schemaType: string, work: (language: Language<unknown>) => T): T {
  const language = languages.get(schemaType);
  if (language === undefined) {
    const known = schemaTypes.join(", ");
    throw new RegistryError(
      Code.invalidSchema,
      `the schema type ${schemaType} is not supported; this registry has ${known}`,
    );
  }
  try {
    return work(language);
  } catch (error) {
    // A chain of thousands of types that use each other needs more stack than there is.
    const reason = error instanceof RangeError ? "too many types inside each other" : undefined;
    if (reason === undefined && !(error instanceof SchemaError)) throw error;
    throw new RegistryError(
      Code.invalidSchema,
      `Invalid schema: ${reason ?? shortened((error as Error).message, 2000)}`,
    );
  }
}
