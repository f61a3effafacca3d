import type { Incompatibility, NamedText, Sides, Taggable } from "@moldau/schema-language";

export interface ParseOptions {
  /** Whether the schema is being registered. Fewer checks apply to a stored one, so that a stricter rule cannot make it unreadable. */
  readonly isNew?: boolean;
  readonly normalize?: boolean;
}

/** LENIENT lets a JSON Schema with an open content model gain and lose optional properties. */
export type CompatibilityPolicy = "STRICT" | "LENIENT";

/**
 * The operations that a registry needs from a schema language. Every function throws a SchemaError for invalid input.
 */
export interface Language<Parsed> {
  parse(
    schema: string,
    references: readonly NamedText[],
    options: ParseOptions,
  ): { text: string; confluentText?: string; parsed: Parsed };
  compare(reader: Parsed, writer: Parsed, sides: Sides, policy: CompatibilityPolicy): readonly Incompatibility[];
  /** Returns undefined for a format that the language does not have. */
  format(parsed: Parsed, format: string): string | undefined;
  topLevelFields(parsed: Parsed): string[];
  /** A copy of a schema, whose tags can be changed. */
  edit(text: string): { places: readonly Taggable[]; print(): string };
}
