// An association links a resource (a topic) to the subject that has the schemas of its keys or values. A STRONG association
// owns its subject, which can be deleted with it, while WEAK ones may share a subject. A frozen association has a subject of
// its own, named after the resource. Source: AbstractSchemaRegistry.createOrUpdateAssociation.

import type { Association, AssociationRequest, AssociationEntry } from "../model/association";
import type { RegisteredSchema } from "../model/schema";
import { checkSubject, qualify } from "../model/subjects";
import { Code, RegistryError } from "../registry-error";
import type { RegisteredSchemas } from "../state/registered-schemas";
import { associationRecord, type Decision, TENANT } from "../state/topic-records";
import { eraseSubject } from "./delete";
import { register } from "./register";

export interface AssociationChange {
  readonly resource: AssociationRequest;
  readonly entry: AssociationEntry;
  /** The context of subjects that name none. */
  readonly scope: string;
  /** Rejects changes to an existing association. */
  readonly isCreate: boolean;
  /** The GUID of a new association. */
  readonly guid: string;
}

export interface Associated {
  readonly association: Association;
  readonly schema: RegisteredSchema | undefined;
}

/** The requested association with all defaults applied, and the association that it would replace. */
export function plannedAssociation(
  schemas: RegisteredSchemas,
  { resource, entry, scope, isCreate, guid }: AssociationChange,
): { next: Association; existing: Association | undefined } {
  const { resourceName, resourceNamespace, resourceId } = resource;
  const { associationType = "value" } = entry;
  const [existing] = schemas.associations({
    associationTypes: [associationType],
    ...(resourceId === undefined ? { resourceName, resourceNamespace } : { resourceId }),
  });
  const kept = isCreate ? undefined : existing;
  const ownSubject = `:.${resourceNamespace}:${resourceName}-${associationType}`;
  const subject = entry.subject
    ? schemas.settings.targetOf(qualify(entry.subject, scope))
    : (kept?.subject ?? ownSubject);
  const lifecycle = entry.lifecycle ?? kept?.lifecycle ?? (entry.schema ? "STRONG" : "WEAK");
  const frozen = entry.frozen ?? kept?.frozen ?? (isCreate && entry.schema !== undefined);
  checkSubject(subject);
  if (lifecycle === "WEAK" && (entry.schema || frozen)) throw invalid("a WEAK one has no schema, and is not frozen");
  if (lifecycle === "WEAK" && subject === ownSubject)
    throw invalid(`a WEAK one needs a subject other than ${ownSubject}`);
  if (frozen && subject !== ownSubject) throw invalid(`a frozen one has the subject ${ownSubject}`);
  const identity = existing ?? {
    guid,
    tenant: TENANT,
    resourceName,
    resourceNamespace,
    resourceId,
    resourceType: "topic",
  };
  return { existing, next: { ...identity, associationType, subject, lifecycle, frozen } };
}

/** Creates or changes one association, and registers the schema that comes with it. */
export function associate(schemas: RegisteredSchemas, change: AssociationChange): Decision<Associated> {
  const { next, existing } = plannedAssociation(schemas, change);
  const { subject } = next;
  const { schema, normalize } = change.entry;
  schemas.settings.requireWritable(subject);
  const isImport = schemas.settings.modeFor(subject) === "IMPORT";
  const registered = schema && !isImport ? register(schemas, { subject, normalize, ...schema }) : undefined;
  const writes = registered?.writes ?? [];
  const isSame =
    existing?.subject === subject && existing.lifecycle === next.lifecycle && existing.frozen === next.frozen;
  if (existing === undefined) {
    if (next.frozen && !isImport) {
      const isOnlyVersion =
        registered !== undefined && schemas.versionsOf(subject).every((each) => each === registered.result);
      if (!isOnlyVersion) throw invalid("a frozen one needs a schema, and a subject without other versions");
    }
  } else if (change.isCreate && (!isSame || writes.length > 0)) {
    throw new RegistryError(
      Code.resourceAssociated,
      `${next.resourceName} has an association for its ${next.associationType}s already`,
    );
  } else if (existing.subject !== subject || existing.frozen !== next.frozen) {
    throw invalid("subject and frozen cannot be changed; delete the association first");
  }
  if (!schema && !schemas.has(subject))
    throw new RegistryError(Code.noLiveVersion, `${subject} has no version; register one first`);
  for (const other of schemas.associations({ subject })) if (other !== existing) requireShareable(next, other);
  return {
    result: { association: next, schema: registered?.result },
    writes: isSame ? writes : [...writes, associationRecord(next, true)],
  };
}

/** Checks associations that are created together. */
export function requireCompatibleAssociations(planned: readonly Association[]): void {
  if (new Set(planned.map(({ associationType }) => associationType)).size < planned.length) {
    throw invalid("an associationType is given twice");
  }
  const [first, second] = planned;
  if (second !== undefined && second.subject === first?.subject) requireShareable(second, first);
}

/** Deletes an association. With `cascade`, a STRONG association's subject is deleted too. */
export function dissociate(
  schemas: RegisteredSchemas,
  association: Association,
  cascade: boolean,
): Decision<undefined> {
  const { subject, lifecycle, frozen } = association;
  schemas.settings.requireWritable(subject);
  if (frozen && !cascade) {
    throw new RegistryError(
      Code.associationFrozen,
      `the association is frozen; cascadeLifecycle=true deletes it with ${subject}`,
    );
  }
  const takesSubject = cascade && lifecycle === "STRONG" && schemas.settings.modeFor(subject) !== "IMPORT";
  return {
    result: undefined,
    writes: [associationRecord(association, false), ...(takesSubject ? eraseSubject(schemas, subject) : [])],
  };
}

function requireShareable({ subject, lifecycle }: Association, other: Association): void {
  if (lifecycle === "WEAK" && other.lifecycle === "WEAK") return;
  const code = lifecycle === "STRONG" ? Code.subjectAssociated : Code.subjectStronglyAssociated;
  throw new RegistryError(code, `${subject} has an association already, and only WEAK ones share a subject`);
}

const invalid = (problem: string) => new RegistryError(Code.invalidAssociation, `invalid association: ${problem}`);
