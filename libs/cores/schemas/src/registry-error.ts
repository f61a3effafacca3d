/** A rejected request. Clients act on the code, whose first three digits are the HTTP status. Source: Errors.java. */
export class RegistryError extends Error {
  override name = "RegistryError";

  constructor(
    readonly code: number,
    message: string,
  ) {
    super(message);
  }
}

export const Code = {
  malformed: 400,
  forbidden: 40301,
  subjectNotFound: 40401,
  versionNotFound: 40402,
  schemaNotFound: 40403,
  subjectSoftDeleted: 40404,
  subjectNotSoftDeleted: 40405,
  versionSoftDeleted: 40406,
  versionNotSoftDeleted: 40407,
  noCompatibilityOfSubject: 40408,
  noModeOfSubject: 40409,
  associationNotFound: 40410,
  keyNotFound: 40470,
  keyNotSoftDeleted: 40471,
  keySoftDeleted: 40472,
  incompatible: 40901,
  resourceAssociated: 40903,
  subjectAssociated: 40904,
  subjectStronglyAssociated: 40905,
  noLiveVersion: 40907,
  associationFrozen: 40908,
  keyExists: 40971,
  /** Confluent's registry has no such code. */
  ambiguousId: 40990,
  invalidSchema: 42201,
  invalidVersion: 42202,
  invalidLevel: 42203,
  invalidMode: 42204,
  notPermitted: 42205,
  stillReferenced: 42206,
  invalidSubject: 42208,
  tooLarge: 42209,
  invalidRuleSet: 42210,
  contextNotEmpty: 42211,
  invalidAssociation: 42212,
  invalidKey: 42271,
  keyInUse: 42272,
  storeFailed: 50001,
  timedOut: 50002,
  forwardingFailed: 50003,
  leaderUnknown: 50004,
} as const;

// Programs match these texts as well as the codes, so they are the established ones.
export const subjectNotFound = (subject: string) =>
  new RegistryError(Code.subjectNotFound, `Subject '${subject}' not found.`);
export const versionNotFound = (version: number) =>
  new RegistryError(Code.versionNotFound, `Version ${version} not found.`);
export const schemaNotFound = (id?: number | string) =>
  new RegistryError(Code.schemaNotFound, id === undefined ? "Schema not found" : `Schema ${id} not found`);
