/** The longest topic name; with `-<partition>` and a suffix it must still fit into a file name. Unit: characters. */
export const TOPIC_NAME_LENGTH_MAX = 249;

/** Why a topic cannot have this name, in Kafka's words; undefined if it can. Source: Kafka's Topic.validate. */
export function topicNameProblem(name: string): string | undefined {
  const problem = (why: string) => `Topic name is invalid: ${why}`;
  if (name === "") return problem("the empty string is not allowed");
  if (name === "." || name === "..") return problem(`'${name}' is not allowed`);
  if (name.length > TOPIC_NAME_LENGTH_MAX) {
    return problem(`the length of '${name}' is longer than the max allowed length ${TOPIC_NAME_LENGTH_MAX}`);
  }
  if (!/^[a-zA-Z0-9._-]+$/.test(name)) {
    return problem(`'${name}' contains one or more characters other than ASCII alphanumerics, '.', '_' and '-'`);
  }
  return undefined;
}

export const SET_ASIDE_SUFFIX: RegExp = /\.unmirrored-\d+$/;

/** Whether a mirror has created the topic for records that it has set aside, as in a failback. */
export function isSetAsideTopic(name: string): boolean {
  return SET_ASIDE_SUFFIX.test(name);
}

/**
 * Whether a subscription omits a topic that its pattern matches. Records that were set aside are older than those of the
 * original topic, and a reader would apply them later. A pattern therefore has to name them.
 */
export function isHiddenFromPattern(pattern: string, topic: string): boolean {
  return isSetAsideTopic(topic) && !pattern.includes("unmirrored");
}
