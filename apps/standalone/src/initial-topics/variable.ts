import { topicNameProblem } from "@moldau/base";

export const VARIABLE = "KAFKA_CREATE_TOPICS";

export interface InitialTopic {
  readonly name: string;
  /** -1 is the cluster's default, here and for the replication factor. */
  readonly partitions: number;
  readonly replicationFactor: number;
  readonly configs: Readonly<Record<string, string>>;
}

/** Reads the variable of the image wurstmeister/kafka. As there, a wrong entry does not prevent the start. */
export function initialTopics(env: NodeJS.ProcessEnv, warn: (text: string) => void): InitialTopic[] {
  // Compose files pass a line break in the shell's notation.
  const separator = env[`${VARIABLE}_SEPARATOR`]?.replace("$'\\n'", "\n") || ",";
  const entries = (env[VARIABLE] ?? "")
    .trim()
    .replace(/^(["'])(.*)\1$/s, "$2")
    .split(separator);
  return entries
    .map((entry) => entry.trim())
    .filter(Boolean)
    .flatMap((entry) => {
      const [, name = "", partitions, replicas, policy] =
        /^([^:]+)(?::(\d{0,9})(?::(\d{0,4})(?::([a-z,]*))?)?)?$/.exec(entry) ?? [];
      if (topicNameProblem(name) !== undefined) {
        warn(`${VARIABLE}: "${entry}" is skipped; write NAME:PARTITIONS:REPLICAS, optionally with :compact`);
        return [];
      }
      const configs: InitialTopic["configs"] = policy ? { "cleanup.policy": policy } : {};
      return [{ name, partitions: Number(partitions || -1), replicationFactor: Number(replicas || -1), configs }];
    });
}
