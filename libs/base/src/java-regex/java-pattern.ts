import { Matcher } from "./matcher";
import { parsePattern, type Pattern, PatternError } from "./parse-pattern";

/** Literal text and numbers of groups. */
type Replacement = readonly (string | number)[];

/**
 * A regular expression of java.util.regex, for the names that a configuration or a command selects: topics, tables, principals.
 * Its methods throw a PatternError instead of backtracking without end.
 */
export class JavaPattern {
  private readonly pattern: Pattern;

  /** @throws PatternError */
  constructor(source: string) {
    this.pattern = parsePattern(source);
  }

  /** Whether the pattern matches the whole name. */
  matches(name: string): boolean {
    return new Matcher(this.pattern, name).matches();
  }

  /**
   * Java's `replaceFirst` or `replaceAll`. With `keepsUnknownGroups`, a number above those of the groups stays as it is written.
   * @throws PatternError if the replacement names a group that the pattern lacks
   */
  replacer(replacement: string, { all = false, keepsUnknownGroups = false } = {}): (name: string) => string {
    const parts = this.parseReplacement(replacement, keepsUnknownGroups);
    return (name) =>
      new Matcher(this.pattern, name).replace(all, (group) =>
        parts.map((part) => (typeof part === "number" ? group(part) : part)).join(""),
      );
  }

  /** `${name}` is a named group. `$12` is group 12 if there is one, else group 1 and a 2. Source: Matcher.appendReplacement. */
  private parseReplacement(text: string, keepsUnknownGroups: boolean): Replacement {
    const { groupCount, groupNames } = this.pattern;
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
      if (!keepsUnknownGroups || groupCount === 0) throw new PatternError(`the pattern has no group for ${all}`);
      return [all];
    });
  }
}

/** A `check` for a configuration key that holds a pattern. */
export function checkPattern(source: string): string | undefined {
  try {
    return void parsePattern(source);
  } catch (error) {
    return `${source} is not a valid regular expression: ${(error as Error).message}.`;
  }
}
