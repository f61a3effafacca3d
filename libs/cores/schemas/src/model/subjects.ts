// A subject of a context is written `:.context:name`; the default context "." is left out. A scope is what has
// settings: a subject, or a context, written as a subject with an empty name. Source: QualifiedSubject.java.
import { Code, RegistryError } from "../registry-error";

export const DEFAULT_CONTEXT = ".";
/** The scope whose settings apply to all contexts. */
export const GLOBAL_SCOPE = ":.__GLOBAL:";
export const ANY_CONTEXT = ":*:";
const SUBJECT_LENGTH_MAX = 4_096;

export function splitSubject(subject: string): { context: string; name: string } {
  if (!subject.startsWith(":.")) return { context: DEFAULT_CONTEXT, name: subject };
  const end = `${subject}:`.indexOf(":", 1);
  return { context: subject.slice(1, end), name: subject.slice(end + 1) };
}

export const contextOf = (subject: string): string => splitSubject(subject).context;
export const isContext = (scope: string): boolean => splitSubject(scope).name === "";
export const scopeOf = (context: string): string => (context === DEFAULT_CONTEXT ? "" : `:${context}:`);

/** The canonical form of a subject. A subject without a context is in the context of `parent`. */
export function qualify(subject: string, parent = ""): string {
  if (!subject.startsWith(":.")) return scopeOf(contextOf(parent)) + subject;
  // The pattern removes explicit prefixes of the default context (`:.:`).
  const { context, name } = splitSubject(subject.replace(/^(?::\.(?::|$))+/, ""));
  return scopeOf(context) + name;
}

export function isInScope(subject: string, scope: string): boolean {
  return isContext(scope) ? contextOf(subject) === contextOf(scope) : subject === scope;
}

/** A prefix selects within one context, unless it begins with `:*:`. */
export function hasPrefix(subject: string, prefix: string): boolean {
  const { context, name } = splitSubject(subject);
  if (prefix.startsWith(ANY_CONTEXT)) return name.startsWith(prefix.slice(ANY_CONTEXT.length));
  return context === contextOf(prefix) && name.startsWith(splitSubject(prefix).name);
}

export function checkScope(scope: string): void {
  if (scope.length > SUBJECT_LENGTH_MAX) refuse(`has more than ${SUBJECT_LENGTH_MAX} characters`);
  if (/\p{Cc}/u.test(scope)) refuse("has a control character");
  if (["__GLOBAL", "__EMPTY"].includes(splitSubject(scope).name)) refuse("is reserved");
}

export function checkSubject(subject: string): void {
  checkScope(subject);
  if (isContext(subject)) refuse("is empty");
  if (subject.startsWith(GLOBAL_SCOPE)) refuse(`is in ${GLOBAL_SCOPE}, which has only settings`);
}

function refuse(problem: string): never {
  throw new RegistryError(Code.invalidSubject, `the name of the subject ${problem}`);
}
