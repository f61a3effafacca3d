/**
 * What a field of a request or response refers to, as `entityType=` in the schema marks it. The first three are Kafka's marks.
 * - `coordinatorKey`: a group id or a transactional id.
 * - `configResource`: a name whose type is in the sibling field `resourceType`.
 * - `pattern`: a regular expression for topic names or transactional ids.
 * - `subscription`, `assignment`: bytes that a classic group passes on, which consumers fill with topic names.
 * - `message`: a text for people, which may quote names.
 */
export const ENTITY_TYPES = [
  "topicName",
  "groupId",
  "transactionalId",
  "topicId",
  "coordinatorKey",
  "configResource",
  "pattern",
  "subscription",
  "assignment",
  "message",
] as const;

export type EntityType = (typeof ENTITY_TYPES)[number];

/** A marked field, or a structure that contains one. */
export interface EntityField {
  readonly name: string;
  /** The versions that have the field, both ends included. */
  readonly from: number;
  readonly to: number;
  readonly isArray: boolean;
  /** The mark, or the fields of the structure. */
  readonly type: EntityType | readonly EntityField[];
}

export interface EntityFields {
  readonly request: readonly EntityField[];
  readonly response: readonly EntityField[];
}
