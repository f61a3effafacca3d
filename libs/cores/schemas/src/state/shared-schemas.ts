// The schemas of one topic, as a reader outside their registry sees them: under the reader's name for the topic, with the
// owner's ids and versions, and with nothing else but the versions that they refer to.
import { isEqual, type RegisteredSchema } from "../model/schema";
import { contextOf, DEFAULT_CONTEXT, qualify, scopeOf, splitSubject } from "../model/subjects";
import { RegisteredSchemas } from "./registered-schemas";

const PARTS = ["key", "value"] as const;
/** A referenced subject is called `NAME~SUBJECT`. No topic's name has this character. */
const SEPARATOR = "~";

export interface TopicNames {
  /** The topic's name in the owner's subjects. */
  readonly topic: string;
  /** The topic's name in the reader's subjects. */
  readonly name: string;
}

/** A version, and the registry in which its references are resolved. */
export interface SchemaInRegistry {
  readonly schemas: RegisteredSchemas;
  readonly known: RegisteredSchema;
}

/** The reader's name of the topic that a subject would belong to, if that topic were shared. */
export function sharedTopicOf(subject: string): string | undefined {
  const { context, name } = splitSubject(subject);
  if (name.includes(SEPARATOR)) return name.slice(0, name.indexOf(SEPARATOR));
  return context === DEFAULT_CONTEXT ? /^(.+)-(?:key|value)$/.exec(name)?.[1] : undefined;
}

export const isReferencedSubject = (subject: string): boolean => subject.includes(SEPARATOR);

/** Returns a shared topic's schemas under the reader's names. The result is a copy, which does not follow later changes. */
export function sharedSchemas(owner: RegisteredSchemas, { topic, name }: TopicNames): RegisteredSchemas {
  const shared = new RegisteredSchemas();
  shared.apply({ type: "mode", scope: "", mode: "READONLY" });
  const referenced = new Set<RegisteredSchema>();
  const renamed = (subject: string): string =>
    `${scopeOf(contextOf(subject))}${name}${SEPARATOR}${splitSubject(subject).name}`;
  const add = (known: RegisteredSchema, subject: string): void => {
    const references = known.references.map((reference) => {
      const target = qualify(reference.subject, known.subject);
      const used = owner.get(target, reference.version, { deleted: true });
      if (used !== undefined) referenced.add(used);
      const isImplicit = contextOf(target) === DEFAULT_CONTEXT && contextOf(subject) !== DEFAULT_CONTEXT;
      return { ...reference, subject: (isImplicit ? ":.:" : "") + renamed(target) };
    });
    shared.apply({ type: "schema", subject, version: known.version, schema: { ...known, subject, references } });
  };
  for (const part of PARTS) {
    const subject = subjectOf(owner, topic, part);
    if (subject === undefined) continue;
    const { compatibilityLevel } = owner.settings.configFor(subject);
    shared.apply({ type: "config", scope: `${name}-${part}`, config: { compatibilityLevel } });
    for (const known of owner.versionsOf(subject, { deleted: true })) add(known, `${name}-${part}`);
  }
  // The iteration includes the versions that it adds.
  for (const known of referenced) add(known, renamed(known.subject));
  return shared;
}

/** The subject that the owner's own serializers use. */
function subjectOf(owner: RegisteredSchemas, topic: string, part: string): string | undefined {
  const associated = owner
    .associations({ resourceName: topic, associationTypes: [part] })
    .find(({ resourceName }) => resourceName === topic);
  const subject = owner.settings.targetOf(associated?.subject ?? `${topic}-${part}`);
  return owner.candidatesFor(subject).find((each) => owner.has(each, { deleted: true }));
}

/** Whether the owner has the id under a subject that is not named after a topic, and so may use it in any topic. */
export function isUsableInAnyTopic(owner: RegisteredSchemas, id: number): boolean {
  return owner.holdersOf(id, "").some(({ subject }) => !/-(?:key|value)$/.test(subject));
}

/** Whether a record is read in the same way with both. The names of referenced subjects do not matter. */
export function isInterchangeable(a: SchemaInRegistry, b: SchemaInRegistry): boolean {
  const meaningOf = ({ schemas, known }: SchemaInRegistry) => [
    known.schemaType,
    known.schema,
    known.ruleSet,
    schemas.resolve(known.references, known.subject),
  ];
  return isEqual(meaningOf(a), meaningOf(b));
}
