import { topicNameProblem } from "@moldau/base";

export const VARIABLE = "KAFKA_CREATE_TOPICS";

export interface InitialTopic {
  readonly name: string;
  /** -1 is the cluster's default, here and for the replication factor. */
  readonly partitions: number;
  readonly replicationFactor: number;
  readonly configs: Readonly<Record<string, string>>;
}

/**
 * Reads the variable of the image wurstmeister/kafka. As there, fields after the fourth are ignored, and a wrong entry does not prevent
 * the start.
 */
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
      const [, name = "", partitions, replicas, policy, rest = ""] =
        /^([^:]+?)\s*(?::\s*(\d{0,9})\s*(?::\s*(\d{0,4})\s*(?::([a-z,]*)([\s:].*)?)?)?)?$/s.exec(entry) ?? [];
      if (topicNameProblem(name) !== undefined) {
        warn(`${VARIABLE}: "${entry}" is skipped; write NAME:PARTITIONS:REPLICAS, optionally with :compact`);
        return [];
      }
      // The script passes the fourth field through the shell, so files append further options of kafka-topics to it.
      const options = rest.split(":")[0]!.matchAll(/--config[=\s]+([\w.]+)=(\S+)/g);
      const configs = Object.fromEntries([...options].map(([, key, value]) => [key!, value!]));
      if (policy) configs["cleanup.policy"] = policy;
      return [{ name, partitions: Number(partitions || -1), replicationFactor: Number(replicas || -1), configs }];
    });
}
