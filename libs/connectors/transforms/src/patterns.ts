// Regular expressions from a configuration run in linear time, because records control their input.
import { ConfigError } from "@moldau/connect";
import { RE2JS } from "re2js";

const CACHED_TOPICS_MAX = 10_000;

export function checkPattern(pattern: string): string | undefined {
  try {
    RE2JS.compile(pattern);
    return undefined;
  } catch (error) {
    return `${(error as Error).message}. Back references and lookaround are not supported.`;
  }
}

export function topicMatcher(pattern: string): (topic: string) => boolean {
  const program = RE2JS.compile(pattern);
  return cachedByTopic((topic) => program.matcher(topic).matches());
}

/**
 * Returns the new name of a topic that matches as a whole, with Java's `$1` and `${name}`.
 * @throws ConfigError if the replacement names a group that the pattern lacks
 */
export function topicRenamer(pattern: string, replacement: string): (topic: string) => string | undefined {
  const program = RE2JS.compile(pattern);
  for (const [text, digit, name] of replacement.matchAll(/\\.|\$(\d)|\$\{(\w*)\}/g)) {
    const isMissing = digit
      ? Number(digit) > program.groupCount()
      : name !== undefined && !(name in program.namedGroups());
    if (isMissing) throw new ConfigError(`The replacement refers to ${text}, and ${pattern} has no such group.`);
  }
  return cachedByTopic((topic) => {
    const matcher = program.matcher(topic);
    return matcher.matches() ? matcher.replaceFirst(replacement, true) : undefined;
  });
}

export function cachedByTopic<T>(compute: (topic: string) => T): (topic: string) => T {
  const results = new Map<string, T>();
  return (topic) => {
    if (!results.has(topic)) {
      if (results.size >= CACHED_TOPICS_MAX) results.clear();
      results.set(topic, compute(topic));
    }
    return results.get(topic) as T;
  };
}
