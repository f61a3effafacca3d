import { JavaPattern } from "@moldau/base";
import { ConfigError } from "@moldau/connect";

const CACHED_TOPICS_MAX = 10_000;

export function topicMatcher(pattern: string): (topic: string) => boolean {
  const program = new JavaPattern(pattern);
  return cachedByTopic((topic) => program.matches(topic));
}

/**
 * Returns the new name of a topic that matches as a whole, with Java's `$1` and `${name}`.
 * @throws ConfigError if the replacement names a group that the pattern lacks
 */
export function topicRenamer(pattern: string, replacement: string): (topic: string) => string | undefined {
  const program = new JavaPattern(pattern);
  try {
    const replace = program.replacer(replacement);
    return cachedByTopic((topic) => (program.matches(topic) ? replace(topic) : undefined));
  } catch (cause) {
    throw new ConfigError(`The replacement ${replacement} does not fit ${pattern}: ${(cause as Error).message}.`, {
      cause,
    });
  }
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
