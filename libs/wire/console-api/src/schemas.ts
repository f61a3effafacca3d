// The schema registry.

export const compatibilityLevels = [
  "BACKWARD",
  "BACKWARD_TRANSITIVE",
  "FORWARD",
  "FORWARD_TRANSITIVE",
  "FULL",
  "FULL_TRANSITIVE",
  "NONE",
] as const;

export interface SubjectRow {
  subject: string;
  latest: { version: number; id: number; type: string } | null;
}

export interface SchemaContent {
  type: string;
  text: string;
  references: { name: string; subject: string; version: number }[];
}

export interface Schema extends SchemaContent {
  version: number;
  /** The newest ones. */
  versions: number[];
  id: number;
  compatibility: string | null;
}

export interface Compatibility {
  level: string;
  /** The subject has a configuration of its own. */
  isOwn: boolean;
}

export interface NewSchema extends SchemaContent {
  subject: string;
}

/** What would happen if a schema were registered. */
export interface SchemaCheck {
  /** Why the registry would reject it; empty if it is compatible. */
  problems: string[];
  /** The version that already has this schema. */
  existing: number | null;
  /** The comparison with the latest version; null for a new subject. */
  comparison: SchemaComparison | null;
}

export interface SchemaComparison {
  /** In the form that the registry stores, so that formatting makes no difference. */
  before: SchemaContent & { version: number };
  after: SchemaContent;
  /** Why `after` cannot read the records of `before`. */
  backward: string[];
  /** Why `before` cannot read the records of `after`. */
  forward: string[];
}

/** A value for a schema, from which a user writes a record. */
export interface SchemaExample extends Pick<Schema, "id" | "version" | "versions" | "type"> {
  /** JSON. */
  text: string;
  /** The example's Protobuf message, and all of the schema. */
  message?: string;
  messages: string[];
}
