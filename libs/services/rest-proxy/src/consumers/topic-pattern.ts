import { isHiddenFromPattern } from "@moldau/base";
import type { Admin } from "@moldau/client";
import { HttpError } from "@moldau/services-kit";

const LENGTH_MAX = 1_000;

export type FindTopics = (admin: Admin) => Promise<string[]>;

/** A caller's pattern is matched by RE2, in linear time; with JavaScript's own engine it could stall the process. */
export async function topicsMatching(pattern: string): Promise<FindTopics> {
  if (pattern.length > LENGTH_MAX) throw new HttpError(422, `topic_pattern is longer than ${LENGTH_MAX} characters`);
  const { RE2JS } = await import("re2js");
  try {
    const expression = RE2JS.compile(pattern);
    return async (admin) => {
      const topics = await admin.listTopics();
      return topics
        .filter(({ name, internal }) => !internal && !isHiddenFromPattern(pattern, name) && expression.matches(name))
        .map(({ name }) => name);
    };
  } catch (error) {
    throw new HttpError(422, `topic_pattern is not a regular expression of RE2: ${(error as Error).message}`);
  }
}
