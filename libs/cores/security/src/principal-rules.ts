import { JavaPattern, PatternError } from "@moldau/base";

/** A rule of `ssl.principal.mapping.rules`. Source: KIP-371, SslPrincipalMapper. */
export interface PrincipalRule {
  /** The rule as it is written. */
  readonly text: string;
  /** Undefined for DEFAULT, which takes the whole name. */
  readonly pattern: JavaPattern | undefined;
  readonly replace: (name: string) => string;
  readonly letters: "lower" | "upper" | "same";
}

/** The rules cannot be used; the message says why. */
export class PrincipalRulesError extends Error {
  override name = "PrincipalRulesError";
}

const DEFAULT_RULE: PrincipalRule = { text: "DEFAULT", pattern: undefined, replace: (name) => name, letters: "same" };

/**
 * Reads rules: `DEFAULT` or `RULE:pattern/replacement/[L|U]`, separated by commas. A pattern may contain commas, and a
 * slash in it must be escaped with a backslash.
 * @throws PrincipalRulesError
 */
export function readPrincipalRules(text: string): PrincipalRule[] {
  const rules: PrincipalRule[] = [];
  let rest = text.trim();
  while (rest !== "") {
    const [rule, length] = readRule(rest);
    if (rule !== undefined) rules.push(rule);
    rest = rest.slice(length).trimStart();
    if (rest !== "" && !rest.startsWith(",")) throw new PrincipalRulesError(`a comma is missing before "${rest}"`);
    rest = rest.slice(1).trimStart();
  }
  return rules;
}

/** Reads the rule at the start of the text, and returns how many characters it takes. There is no rule between two commas. */
function readRule(text: string): [rule: PrincipalRule | undefined, length: number] {
  if (text.startsWith(",")) return [undefined, 0];
  if (text.startsWith("DEFAULT")) return [DEFAULT_RULE, "DEFAULT".length];
  const parts = /^RULE:((?:\\.|[^\\/])*)\/((?:\\.|[^\\/])*)\/([LU]?)/s.exec(text);
  if (parts === null) {
    throw new PrincipalRulesError(
      `"${text}" is neither DEFAULT nor RULE:pattern/replacement/ optionally followed by L or U`,
    );
  }
  const [all, source = "", replacement = "", letter = ""] = parts;
  const letters = lettersOf(letter);
  return withRule(all, () => {
    const pattern = new JavaPattern(source);
    // As in Kafka, each match is replaced, so `.*` also replaces the empty match at the end. A reference to a group
    // that the pattern lacks, such as `$9`, stays in the result as text.
    const replace = pattern.replacer(replacement, { all: true, keepsUnknownGroups: true });
    return [{ text: all, pattern, replace, letters }, all.length];
  });
}

/** Names the rule in the errors of its pattern. */
function withRule<T>(text: string, work: () => T): T {
  try {
    return work();
  } catch (error) {
    throw error instanceof PatternError ? new PrincipalRulesError(`${text} cannot be used: ${error.message}`) : error;
  }
}

/**
 * The name of the user with this certificate, by the first rule that matches its whole distinguished name; undefined if none does.
 * @throws PrincipalRulesError if a rule takes too long for this name
 */
export function principalOf(distinguishedName: string, rules: readonly PrincipalRule[]): string | undefined {
  for (const { text, pattern, replace, letters } of rules) {
    if (pattern === undefined) return distinguishedName;
    if (!withRule(text, () => pattern.matches(distinguishedName))) continue;
    const name = withRule(text, () => replace(distinguishedName));
    if (letters === "same") return name;
    return letters === "lower" ? name.toLowerCase() : name.toUpperCase();
  }
  return undefined;
}

function lettersOf(flag: string | undefined): "lower" | "upper" | "same" {
  if (flag === "L") return "lower";
  return flag === "U" ? "upper" : "same";
}
