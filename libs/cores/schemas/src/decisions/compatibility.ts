import { withOneBudget } from "@moldau/schema-language";
import { problems, topLevelFields } from "../languages";
import type { RegisteredSchema, SchemaContent, SchemaRequest } from "../model/schema";
import { RegistryError } from "../registry-error";
import type { RegisteredSchemas } from "../state/registered-schemas";
import { type Candidate, candidateOf, withInherited } from "./candidate";

/** The property that lists names which fields must not have. */
const RESERVED = "confluent:reserved";

/** The incompatibilities that would prevent registering the request's schema after these versions. */
export function compare(
  schemas: RegisteredSchemas,
  request: SchemaRequest,
  versions: readonly RegisteredSchema[],
): string[] {
  return violations(schemas, withInherited(schemas, candidateOf(schemas, request, { isNew: true })), versions);
}

/** The incompatibilities under the subject's configuration. The check stops at the newest incompatible version. */
export function violations(
  schemas: RegisteredSchemas,
  next: Candidate,
  versions: readonly RegisteredSchema[],
): string[] {
  // A subject can have any number of versions, so all comparisons share one limit on their steps.
  const budget = { task: "comparing with the earlier versions", remedy: "delete old ones, or choose a weaker level" };
  return withOneBudget(budget, () => firstViolations(schemas, next, versions));
}

function firstViolations(schemas: RegisteredSchemas, next: Candidate, versions: readonly RegisteredSchema[]): string[] {
  const config = schemas.settings.configFor(next.subject);
  const { compatibilityLevel: level, compatibilityGroup: group, validateFields = false } = config;
  // LENIENT lets a JSON Schema with an open content model gain and lose optional properties.
  const policy = config.compatibilityPolicy?.toUpperCase() === "LENIENT" ? "LENIENT" : "STRICT";
  // `compatibilityGroup` names a metadata property. A schema is compared only with versions that have the same value for it.
  const groupOf = ({ metadata }: SchemaContent) => group && metadata?.properties?.[group];
  const sameGroup = level === "NONE" ? [] : versions.filter((known) => groupOf(known) === groupOf(next));
  const checksBackward = !level.startsWith("FORWARD");
  const checksForward = !level.startsWith("BACKWARD");
  let found = validateFields ? reservationsBroken(next, versions.at(-1)) : [];
  for (const known of level.endsWith("_TRANSITIVE") ? sameGroup.toReversed() : sameGroup.slice(-1)) {
    const old = parseStored(schemas, known);
    const incompatibilities = [
      ...(checksBackward ? problems(next.parsed, old, { policy, readerIs: "new" }) : []),
      ...(checksForward ? problems(old, next.parsed, { policy, readerIs: "old" }) : []),
    ];
    if (incompatibilities.length === 0) continue;
    found = [...found, ...incompatibilities, `{oldSchemaVersion: ${known.version}}`];
    break;
  }
  // The entries in braces have the format of Confluent's registry.
  return found.length === 0 ? [] : [...found, `{validateFields: '${validateFields}', compatibility: '${level}'}`];
}

function parseStored(schemas: RegisteredSchemas, known: RegisteredSchema) {
  try {
    return schemas.parsed(known);
  } catch (error) {
    if (!(error instanceof RegistryError)) throw error;
    throw new RegistryError(error.code, `${error.message} (at the stored version ${known.version})`);
  }
}

/** A reserved name must stay reserved in the next version, and no field may use it. */
function reservationsBroken(next: Candidate, latest: SchemaContent | undefined): string[] {
  const namesIn = (content: SchemaContent | undefined): string[] =>
    (content?.metadata?.properties?.[RESERVED] ?? "").split(",").flatMap((name) => name.trim() || []);
  const reserved = new Set(namesIn(next));
  const released = namesIn(latest).filter((name) => !reserved.has(name));
  const used = topLevelFields(next.parsed).filter((name) => reserved.has(name));
  return [
    ...released.map((name) => `reserved field ${name} removed from ${RESERVED}; keep it there`),
    ...used.map((name) => `a field conflicts with the reserved field ${name} (${RESERVED}); rename it`),
  ];
}
