import { type NamedText, parse, type ParsedSchema } from "../languages";
import { type Association, type AssociationFilter, matches } from "../model/association";
import { canonicalGuid } from "../model/guid";
import { LATEST, type Reference, type RegisteredSchema } from "../model/schema";
import type { Config } from "../model/settings";
import { contextOf, DEFAULT_CONTEXT, isContext, isInScope, qualify, scopeOf } from "../model/subjects";
import { Code, RegistryError, schemaNotFound, subjectNotFound, versionNotFound } from "../registry-error";
import { ScopedSettings } from "./scoped-settings";
import type { Change, Note } from "./topic-records";

/** Limits for everything that one schema uses, directly or through others. */
const REFERENCES_MAX = 1_000;
const REFERENCED_LENGTH_MAX = 4_000_000;
/**
 * The highest id under this name applies to every context. A restore from a backup writes it, because whole contexts may have
 * been lost.
 */
const ALL_CONTEXTS = "*";
/** Ids above this one are in a range that was chosen at random. */
export const SEQUENTIAL_IDS_MAX = 1_000_000;

/** Lists of schemas by a key, each in ascending version order. */
class Index {
  readonly groups = new Map<string, RegisteredSchema[]>();

  get(key: string): readonly RegisteredSchema[] {
    return this.groups.get(key) ?? [];
  }

  add(key: string, schema: RegisteredSchema): void {
    const group = this.groups.get(key);
    if (group === undefined) this.groups.set(key, [schema]);
    else group.splice(group.findLastIndex(({ version }) => version <= schema.version) + 1, 0, schema);
  }

  remove(key: string, schema: RegisteredSchema): void {
    const rest = this.get(key).filter((each) => each !== schema);
    if (rest.length === 0) this.groups.delete(key);
    else this.groups.set(key, rest);
  }
}

/**
 * The state that the records of the registry's topic have built so far. A context is a namespace of subjects with its own
 * schema ids. Lists of schemas are in ascending version order. The option `deleted` makes a lookup include soft-deleted
 * versions.
 */
export class RegisteredSchemas {
  readonly settings: ScopedSettings;
  /** The value of the latest NOOP record, in which this registry stores its leader and the highest ids that it has assigned. */
  note: Note = {};
  private readonly byVersion = new Map<string, RegisteredSchema>();
  private readonly bySubject = new Index();
  private readonly byId = new Index();
  private readonly byGuid = new Index();
  private readonly byReference = new Index();
  private readonly highestIds = new Map<string, number>();
  private readonly contexts = new Set([DEFAULT_CONTEXT]);
  private readonly associationsByKey = new Map<string, Association>();

  /**
   * `idBase`: new ids continue after it in each context that has only sequential ids. The records of a shared topic carry
   * its owner's ids, so the ids of two tenants should differ.
   */
  constructor(
    defaults: Config = {},
    private readonly idBase = 0,
  ) {
    this.settings = new ScopedSettings(defaults);
  }

  /**
   * Returns false if the change is rejected because its id belongs to another schema. The first record wins in every
   * reader.
   */
  apply(change: Change): boolean {
    switch (change.type) {
      case "schema":
        if (change.schema !== null && !this.admits(change.schema)) return false;
        this.put(change, change.schema);
        break;
      case "subject deleted":
        for (const known of this.bySubject.get(change.subject)) known.deleted ||= known.version <= change.upTo;
        break;
      case "cleared":
        for (const known of this.inScope(change.scope)) if (known.deleted) this.put(known, null);
        break;
      case "config":
        setOrDelete(this.settings.configs, change.scope, change.config);
        break;
      case "mode":
        setOrDelete(this.settings.modes, change.scope, change.mode);
        break;
      case "context":
        if (change.exists) this.contexts.add(change.context);
        else if (change.context !== DEFAULT_CONTEXT) this.contexts.delete(change.context);
        break;
      case "association": {
        const { key, association } = change;
        const createTs = this.associationsByKey.get(key)?.createTs ?? association?.updateTs;
        setOrDelete(this.associationsByKey, key, association && { createTs, ...association });
        break;
      }
      case "note":
        this.note = change.note;
        for (const [context, id] of Object.entries(change.note.highestIds ?? {})) this.noteId(context, id);
    }
    return true;
  }

  /** The numbers of subjects and schemas, including soft-deleted ones. */
  get counts(): { subjects: number; schemas: number } {
    return { subjects: this.bySubject.groups.size, schemas: this.byId.groups.size };
  }

  /** Returns the contexts' names in order, which puts the default context first. */
  contextNames(): string[] {
    return [...this.contexts].sort();
  }

  subjectNames(options: { deleted?: boolean } = {}): string[] {
    return [...this.bySubject.groups.keys()].filter((subject) => this.has(subject, options)).sort();
  }

  has(subject: string, { deleted = false } = {}): boolean {
    return this.bySubject.get(subject).some((known) => deleted || !known.deleted);
  }

  versionsOf(subject: string, { deleted = false } = {}): RegisteredSchema[] {
    return this.bySubject.get(subject).filter((known) => deleted || !known.deleted);
  }

  /** The versions in a scope, including soft-deleted ones. */
  inScope(scope: string): RegisteredSchema[] {
    return [...this.byVersion.values()].filter(({ subject }) => isInScope(subject, scope));
  }

  get(subject: string, version: number, { deleted = false } = {}): RegisteredSchema | undefined {
    if (version === LATEST) return this.bySubject.get(subject).findLast((known) => !known.deleted);
    const known = this.byVersion.get(`${subject}/${version}`);
    return known?.deleted && !deleted ? undefined : known;
  }

  /** @throws RegistryError if the subject or the version does not exist */
  find(subject: string, version: number, options: { deleted?: boolean } = {}): RegisteredSchema {
    const found = this.get(subject, version, options);
    if (found !== undefined) return found;
    throw this.has(subject, options) ? versionNotFound(version) : subjectNotFound(subject);
  }

  /** Where a read looks for a subject: one without a context may be in any. */
  candidatesFor(subject: string): string[] {
    if (this.contexts.size === 1 || contextOf(subject) !== DEFAULT_CONTEXT || isContext(subject)) return [subject];
    return this.contextNames().map((context) => scopeOf(context) + subject);
  }

  /** The versions with this id in the context of `scope`, soft-deleted ones included. */
  holdersOf(id: number, scope: string): readonly RegisteredSchema[] {
    return this.byId.get(`${contextOf(scope)}/${id}`);
  }

  /** Works like `holdersOf`, in the context in which the subject has this id. @throws RegistryError if there are none */
  withId(id: number, subject = ""): readonly RegisteredSchema[] {
    const holder = this.candidatesFor(subject).find((name) =>
      this.holdersOf(id, name).some((each) => each.subject === name),
    );
    const found = this.holdersOf(id, holder ?? subject);
    if (found.length === 0) throw schemaNotFound(id);
    return found;
  }

  /** The versions with this GUID in all contexts, including soft-deleted ones. */
  withGuid(guid: string): readonly RegisteredSchema[] {
    return this.byGuid.get(canonicalGuid(guid));
  }

  highestId(context: string): number {
    return Math.max(this.highestIds.get(context) ?? 0, this.highestIds.get(ALL_CONTEXTS) ?? 0);
  }

  nextId(context: string): number {
    const highest = this.highestId(context);
    return (highest < SEQUENTIAL_IDS_MAX ? Math.max(highest, this.idBase) : highest) + 1;
  }

  /** The schemas that refer to this version. */
  usersOf({ subject, version }: RegisteredSchema, { deleted = false } = {}): RegisteredSchema[] {
    return this.byReference.get(`${subject}/${version}`).filter((user) => deleted || !user.deleted);
  }

  associations(filter: AssociationFilter): Association[] {
    return [...this.associationsByKey]
      .filter(([, association]) => matches(association, filter))
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .map(([, association]) => association);
  }

  /** `parent`: the subject of the referring schema. @throws RegistryError if there is no such version */
  referenced({ name, subject, version }: Reference, parent: string, options = { deleted: true }): RegisteredSchema {
    const found = this.get(qualify(subject, parent), version, options);
    if (found !== undefined) return found;
    throw invalid(
      `the reference ${name} names version ${version} of ${qualify(subject, parent)}, which does not exist`,
    );
  }

  /** All schemas that these references lead to, each after its dependencies. */
  resolve(references: readonly Reference[], parent = ""): NamedText[] {
    const texts: NamedText[] = [];
    const visited = new Set<string>();
    let length = 0;
    const visit = (reference: Reference, from: string): void => {
      if (visited.has(reference.name)) return;
      visited.add(reference.name);
      if (visited.size > REFERENCES_MAX) throw invalid(`more than ${REFERENCES_MAX} references`);
      const used = this.referenced(reference, from);
      length += used.schema.length;
      if (length > REFERENCED_LENGTH_MAX) throw invalid(`references to more than ${REFERENCED_LENGTH_MAX} characters`);
      for (const next of used.references) visit(next, used.subject);
      texts.push({ name: reference.name, schema: used.schema });
    };
    for (const reference of references) visit(reference, parent);
    return texts;
  }

  parsed(known: RegisteredSchema, { normalize = false } = {}): ParsedSchema {
    return parse(known, this.resolve(known.references, known.subject), { normalize });
  }

  /** Whether the schema may have its id: the id is unused in its context, or belongs to the same schema. */
  private admits(schema: RegisteredSchema): boolean {
    const [first] = this.holdersOf(schema.id, schema.subject);
    if (first === undefined || first.schema === schema.schema) return true;
    try {
      // Karapace prints schemas in another way, also under ids that they have already.
      return this.parsed(first, { normalize: true }).text === this.parsed(schema, { normalize: true }).text;
    } catch {
      return false;
    }
  }

  private put({ subject, version }: { subject: string; version: number }, schema: RegisteredSchema | null): void {
    const key = `${subject}/${version}`;
    const before = this.byVersion.get(key);
    if (before !== undefined) this.index("remove", before);
    setOrDelete(this.byVersion, key, schema);
    if (schema === null) return;
    this.index("add", schema);
    this.noteId(contextOf(subject), schema.id);
  }

  private index(action: "add" | "remove", schema: RegisteredSchema): void {
    const { subject, id, guid, references } = schema;
    this.bySubject[action](subject, schema);
    this.byId[action](`${contextOf(subject)}/${id}`, schema);
    this.byGuid[action](guid, schema);
    for (const used of references)
      this.byReference[action](`${qualify(used.subject, subject)}/${used.version}`, schema);
  }

  private noteId(context: string, id: number): void {
    this.highestIds.set(context, Math.max(id, this.highestId(context)));
  }
}

function setOrDelete<T>(map: Map<string, T>, key: string, value: T | null): void {
  if (value === null) map.delete(key);
  else map.set(key, value);
}

const invalid = (problem: string) => new RegistryError(Code.invalidSchema, `Invalid schema: ${problem}`);
