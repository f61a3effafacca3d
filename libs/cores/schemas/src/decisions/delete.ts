// Decides deletions in the schema registry, and returns the records for its topic. A soft deletion hides versions, and their
// ids still work. Only what is soft-deleted can be deleted permanently.

import type { RegisteredSchema } from "../model/schema";
import { contextOf, scopeOf } from "../model/subjects";
import { Code, RegistryError, subjectNotFound } from "../registry-error";
import type { RegisteredSchemas } from "../state/registered-schemas";
import {
  contextRecord,
  type Decision,
  noteRecord,
  schemaRecord,
  scopeRecord,
  type TopicRecord,
} from "../state/topic-records";

const SOFT_FIRST = "was not deleted first before being permanently deleted";
const NOW_PERMANENTLY = "Set permanent=true to delete permanently";

export function deleteVersion(
  schemas: RegisteredSchemas,
  subject: string,
  version: number,
  permanent: boolean,
): Decision<number> {
  const found = schemas.find(subject, version, { deleted: true });
  const name = `Subject '${subject}' Version ${found.version}`;
  if (!permanent && found.deleted) {
    throw new RegistryError(Code.versionSoftDeleted, `${name} was soft deleted. ${NOW_PERMANENTLY}`);
  }
  schemas.settings.requireWritable(subject);
  const isLast = schemas.versionsOf(subject, { deleted: permanent }).length === 1;
  if (permanent || isLast) requireUnassociated(schemas, subject);
  requireUnused(schemas, [found], permanent);
  if (!permanent) return { result: found.version, writes: [schemaRecord(found, { ...found, deleted: true })] };
  if (!found.deleted) throw new RegistryError(Code.versionNotSoftDeleted, `${name} ${SOFT_FIRST}`);
  return { result: found.version, writes: isLast ? eraseSubject(schemas, subject) : erase(schemas, [found]) };
}

export function deleteSubject(schemas: RegisteredSchemas, subject: string, permanent: boolean): Decision<number[]> {
  if (!schemas.has(subject, { deleted: true })) throw subjectNotFound(subject);
  const removed = schemas.versionsOf(subject, { deleted: permanent });
  if (removed.length === 0) {
    throw new RegistryError(Code.subjectSoftDeleted, `Subject '${subject}' was soft deleted.${NOW_PERMANENTLY}`);
  }
  schemas.settings.requireWritable(subject);
  requireUnassociated(schemas, subject);
  requireUnused(schemas, removed, permanent);
  const result = removed.map(({ version }) => version);
  if (!permanent) {
    // Compaction keeps only the subject's last deletion, which must therefore cover the earlier ones.
    const { version } = schemas.versionsOf(subject, { deleted: true }).at(-1)!;
    return { result, writes: [scopeRecord("DELETE_SUBJECT", subject, { version })] };
  }
  if (schemas.has(subject)) throw new RegistryError(Code.subjectNotSoftDeleted, `Subject '${subject}' ${SOFT_FIRST}`);
  return { result, writes: eraseSubject(schemas, subject) };
}

export function deleteContext(schemas: RegisteredSchemas, context: string): Decision<undefined> {
  if (schemas.inScope(scopeOf(context)).length > 0) {
    throw new RegistryError(
      Code.contextNotEmpty,
      `the context ${context} is not empty; delete its subjects permanently first`,
    );
  }
  return { result: undefined, writes: [contextRecord(context, false)] };
}

/** Removes all versions and settings. */
export function eraseSubject(schemas: RegisteredSchemas, subject: string): TopicRecord[] {
  return [
    ...erase(schemas, schemas.versionsOf(subject, { deleted: true })),
    ...(schemas.settings.modes.has(subject) ? [scopeRecord("MODE", subject, null)] : []),
    ...(schemas.settings.configs.has(subject) ? [scopeRecord("CONFIG", subject, null)] : []),
  ];
}

/** Removes versions of one context, the newest first, because a version may refer to older ones. */
export function erase(schemas: RegisteredSchemas, removed: readonly RegisteredSchema[]): TopicRecord[] {
  requireUnused(schemas, removed, true);
  const tombstones = removed.toReversed().map((each) => schemaRecord(each, null));
  const highest = removed.find(({ subject, id }) => id === schemas.highestId(contextOf(subject)));
  if (highest === undefined) return tombstones;
  // After compaction, nothing else would show that this id was assigned, and old records would be read with a new
  // schema.
  const highestIds = { ...schemas.note.highestIds, [contextOf(highest.subject)]: highest.id };
  return [noteRecord({ ...schemas.note, highestIds }), ...tombstones];
}

/** Rejects the deletion if a schema that stays refers to one of these versions. With `deleted`, soft-deleted schemas count too. */
function requireUnused(schemas: RegisteredSchemas, removed: readonly RegisteredSchema[], deleted: boolean): void {
  const together = new Set(removed);
  for (const each of removed) {
    if (schemas.usersOf(each, { deleted }).every((user) => together.has(user))) continue;
    const key = `{magic=1,keytype=SCHEMA,subject=${each.subject},version=${each.version}}`;
    throw new RegistryError(Code.stillReferenced, `One or more references exist to the schema ${key}.`);
  }
}

function requireUnassociated(schemas: RegisteredSchemas, subject: string): void {
  if (schemas.associations({ subject }).length === 0) return;
  throw new RegistryError(
    Code.subjectAssociated,
    `${subject} is associated with a topic; delete the association first`,
  );
}
