export type Environment = Readonly<Record<string, string | undefined>>;

/** Configuration keys and their values. */
export type Settings = ReadonlyMap<string, string>;

/** What the user has configured for a broker. */
export interface Given {
  readonly env: Environment;
  /** The settings of the file, the variables and the command line together. Empty values are omitted. */
  readonly settings: Settings;
  readonly hostName: string;
}

/** The start is impossible. The message names the cause and the remedy. */
export class Rejection extends Error {
  override name = "Rejection";
}

export function hasVariable(env: Environment, pattern: RegExp): boolean {
  return Object.entries(env).some(([name, value]) => value && pattern.test(name));
}

/** Whether the variables were written for Bitnami's image, whose defaults differ from those of Apache and Confluent. */
export function isForBitnami(env: Environment): boolean {
  return hasVariable(env, /^(KAFKA_CFG_|ALLOW_PLAINTEXT_LISTENER$|KAFKA_ENABLE_KRAFT$|KAFKA_KRAFT_CLUSTER_ID$)/);
}

/** The node id, or undefined if the broker is to get one. Kafka uses -1 for that. */
export function nodeIdOf({ settings }: Given): number | undefined {
  const text = settings.get("node.id") ?? settings.get("broker.id") ?? "-1";
  if (!/^(-1|\d+)$/.test(text)) throw new Rejection(`the broker id "${text}" is not a number; set KAFKA_BROKER_ID=1`);
  return text === "-1" ? undefined : Number(text);
}
