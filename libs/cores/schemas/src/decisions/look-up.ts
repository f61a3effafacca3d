import { formatted, parse } from "../languages";
import { VERSION_PROPERTY, withVersion } from "../model/data-contracts";
import { guidOf } from "../model/guid";
import { hasSameContent, isEqual, type RegisteredSchema, type SchemaRequest } from "../model/schema";
import { RegistryError, schemaNotFound, subjectNotFound } from "../registry-error";
import type { RegisteredSchemas } from "../state/registered-schemas";
import { type Candidate, candidateOf, withInherited } from "./candidate";

/**
 * A client may send a stored schema in another textual form. These are the digests of the forms that count as the same schema.
 * They are cached, so that each stored schema is parsed only once. False means that the form does not apply.
 */
interface Spellings {
  /** The text as this registry prints it. An older registry may have stored it differently. */
  readonly canonical?: string;
  /** Avro's generated classes send their schema with the referenced types inside. */
  readonly inlined?: string | false;
  /** This spelling is set only if another registry has changed the order of the schema's keys. */
  readonly normalized?: string | false;
}
const spellings = new WeakMap<RegisteredSchema, Spellings>();

/**
 * The version that has the request's schema, in the first of `subjects` that has one.
 * @throws RegistryError if there is none
 */
export function lookUp(
  schemas: RegisteredSchemas,
  request: SchemaRequest,
  { deleted = false, subjects = [request.subject] } = {},
): RegisteredSchema {
  // An empty schema matches nothing.
  const searched = request.schema?.trim() ? subjects : [];
  for (const subject of searched) {
    const versions = schemas.versionsOf(subject, { deleted });
    if (versions.length === 0) continue;
    const candidate = candidateOf(schemas, { ...request, subject }, { isNew: false });
    for (const schema of new Set([candidate.schema, candidate.parsed.confluentText ?? candidate.schema])) {
      const wanted = { ...candidate, schema };
      const found =
        matchAmong(schemas, wanted, versions) ?? matchAmong(schemas, withInherited(schemas, wanted), versions);
      if (found !== undefined) return found;
    }
  }
  throw schemas.has(request.subject, { deleted }) ? schemaNotFound() : subjectNotFound(request.subject);
}

/** The newest version with exactly this content, or else the newest equivalent one. Source: ParsedSchema.canLookup. */
export function matchAmong(
  schemas: RegisteredSchemas,
  candidate: Candidate,
  versions: readonly RegisteredSchema[],
): RegisteredSchema | undefined {
  const digest = digestOf(candidate.schema);
  let normalizedDigest: string | undefined;
  const hasSameText = ({ canonical, inlined, normalized }: Spellings): boolean => {
    if (digest === canonical || digest === inlined) return true;
    if (!normalized) return false;
    normalizedDigest ??= digestOf(parse(candidate, candidate.parsed.references, { normalize: true }).text);
    return normalizedDigest === normalized;
  };
  // A request without references may have the referenced types inlined.
  const hasSameReferences = (known: RegisteredSchema): boolean =>
    candidate.references.length === 0 || isEqual(candidate.references, known.references);
  const isEquivalent = (known: RegisteredSchema): boolean =>
    known.schemaType === candidate.schemaType &&
    hasSameText(spellingsOf(schemas, known)) &&
    hasSameReferences(known) &&
    isEqual(candidate.ruleSet, known.ruleSet) &&
    hasEquivalentMetadata(candidate, known);
  return versions.findLast((known) => hasSameContent(candidate, known)) ?? versions.findLast(isEquivalent);
}

/** Whether two schemas have equal metadata. The version property may be missing on one side. */
function hasEquivalentMetadata({ metadata }: Candidate, known: RegisteredSchema): boolean {
  const [given, stored] = [metadata, known.metadata].map((each) => each?.properties?.[VERSION_PROPERTY]);
  if (given === stored) return isEqual(metadata, known.metadata);
  const version = stored ?? known.version;
  return isEqual(withVersion(metadata, given ?? version), withVersion(known.metadata, version));
}

function spellingsOf(schemas: RegisteredSchemas, known: RegisteredSchema): Spellings {
  if (spellings.has(known)) return spellings.get(known)!;
  let found: Spellings = {};
  try {
    const parsed = schemas.parsed(known);
    const isReordered = known.isReordered || parsed.text !== known.schema;
    found = {
      canonical: digestOf(parsed.text),
      inlined: known.references.length > 0 && digestOf(formatted(parsed, "resolved")),
      normalized: isReordered && digestOf(schemas.parsed(known, { normalize: true }).text),
    };
  } catch (error) {
    // A version that cannot be read must not hide the others.
    if (!(error instanceof RegistryError)) throw error;
  }
  spellings.set(known, found);
  return found;
}

const digestOf = (schema: string): string => guidOf({ schemaType: "", references: [], schema });
