import { unknownOptionProblem } from "@moldau/base";

const remedies = {
  exact: "remove it, because values are always exact",
  autoRegisterSchemas: "use register",
  normalizeSchemas: "use normalize",
  useSchemaId: "use id",
  useLatestVersion: 'use version: "latest"',
  subjectNameStrategy: "use strategy",
  baseURLs: "use url",
  host: "use url",
};

/** Rejects an unknown option of `call`. @throws TypeError */
export function checkOptions(call: string, given: object, names: Readonly<Record<string, 1>>): void {
  const problem = unknownOptionProblem(given, { names: Object.keys(names), remedies });
  if (problem !== undefined) throw new TypeError(`${call}: ${problem}`);
}
