import { Matcher } from "./java-regex/matcher";
import { parsePattern, type Pattern, PatternError } from "./java-regex/parse-pattern";

/** A rule of `ssl.principal.mapping.rules`. Source: KIP-371, SslPrincipalMapper. */
export interface PrincipalRule {
  /** The rule as it is written. */
  readonly text: string;
  /** Undefined for DEFAULT, which takes the whole name. */
  readonly pattern: Pattern | undefined;
  /** Literal text and numbers of groups. */
  readonly replacement: readonly (string | number)[];
  readonly letters: "lower" | "upper" | "same";
}

/** The rules cannot be used; the message says why. */
export class PrincipalRulesError extends Error {
  override name = "PrincipalRulesError";
}

const takesName: PrincipalRule = { text: "DEFAULT", pattern: undefined, replacement: [], letters: "same" };

/**
 * Reads rules: `DEFAULT` or `RULE:pattern/replacement/[L|U]`, separated by commas. Commas in a pattern separate nothing; a slash in it
 * has a backslash in front.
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

function readRule(text: string): [rule: PrincipalRule | undefined, length: number] {
  if (text.startsWith(",")) return [undefined, 0];
  if (text.startsWith("DEFAULT")) return [takesName, 7];
  const parts = /^RULE:((?:\\.|[^\\/])*)\/((?:\\.|[^\\/])*)\/([LU]?)/s.exec(text);
  if (parts === null) {
    throw new PrincipalRulesError(
      `"${text}" is neither DEFAULT nor RULE:pattern/replacement/ optionally followed by L or U`,
    );
  }
  const [all, source = "", replacement = "", letter = ""] = parts;
  const letters = letter === "L" ? "lower" : letter === "U" ? "upper" : "same";
  return withRule(all, () => {
    const pattern = parsePattern(source);
    return [{ text: all, pattern, replacement: readReplacement(replacement, pattern), letters }, all.length];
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
 * `${name}` is a named group. `$12` is group 12 if there is one, else group 1 and a 2. As in Kafka, a number above those of the groups stays as it
 * is written. Source: Matcher.appendReplacement.
 */
function readReplacement(text: string, { groupCount, groupNames }: Pattern): (string | number)[] {
  return [...text.matchAll(/\\(.)|\$\{([^}]*)\}|\$(\d+)|./gs)].flatMap(([all, escaped, name, digits]) => {
    if (name !== undefined) {
      const index = groupNames.get(name);
      if (index === undefined) throw new PatternError(`the pattern has no group (?<${name}>…)`);
      return [index];
    }
    if (digits === undefined) return [escaped ?? all];
    for (let length = digits.length; length > 0; length--) {
      const index = Number(digits.slice(0, length));
      if (index <= groupCount) return [index, digits.slice(length)];
    }
    // Every client would become the same user. Java fails at each connection.
    if (groupCount === 0) throw new PatternError(`the pattern has no group for ${all}`);
    return [all];
  });
}

/**
 * The name of the user with this certificate, by the first rule that matches its whole distinguished name; undefined if none does.
 * @throws PrincipalRulesError if a rule takes too long for this name
 */
export function principalOf(distinguishedName: string, rules: readonly PrincipalRule[]): string | undefined {
  for (const { text, pattern, replacement, letters } of rules) {
    if (pattern === undefined) return distinguishedName;
    const matcher = new Matcher(pattern, distinguishedName);
    if (!withRule(text, () => matcher.matches())) continue;
    // Like Java, replaces each match: `.*` also matches the empty end.
    const name = withRule(text, () =>
      matcher.replaceAll((group) =>
        replacement.map((part) => (typeof part === "number" ? group(part) : part)).join(""),
      ),
    );
    return letters === "same" ? name : letters === "lower" ? name.toLowerCase() : name.toUpperCase();
  }
  return undefined;
}
