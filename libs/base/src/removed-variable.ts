/** The variable changed results, so a process that ignored it would change them again without a message. */
const VARIABLE = "MOLDAU_COMPATIBILITY";

/** Why a process must not start with this environment, or undefined if it may. */
export function removedVariableProblem(env: Readonly<Record<string, string | undefined>>): string | undefined {
  if (!env[VARIABLE]?.trim()) return undefined;
  return `${VARIABLE} is set, but release 0.8 has removed it. Follow the required actions of 0.8 in CHANGELOG.md, and unset it`;
}
