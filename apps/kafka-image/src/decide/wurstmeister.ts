// wurstmeister/kafka takes some settings from the output of shell commands. Source: its start-kafka.sh.
import type { Environment } from "./given";

/** The `KAFKA_…` variables that the `…_COMMAND` variables set or complete. `outputOf` runs the command of such a variable. */
export function variablesOfCommands(env: Environment, outputOf: (variable: string) => string): Environment {
  const result: Record<string, string | undefined> = {};
  if (env.BROKER_ID_COMMAND && !env.KAFKA_BROKER_ID) result.KAFKA_BROKER_ID = outputOf("BROKER_ID_COMMAND");
  if (env.RACK_COMMAND && !env.KAFKA_BROKER_RACK) result.KAFKA_BROKER_RACK = outputOf("RACK_COMMAND");
  for (const variable of ["HOSTNAME_COMMAND", "PORT_COMMAND"].filter((name) => env[name])) {
    const output = outputOf(variable);
    const placeholder = `_{${variable}}`;
    for (const [name, value] of Object.entries({ ...env, ...result })) {
      if (name.startsWith("KAFKA_") && value?.includes(placeholder))
        result[name] = value.split(placeholder).join(output);
    }
    const hasHost = env.KAFKA_ADVERTISED_HOST_NAME ?? env.KAFKA_LISTENERS ?? env.KAFKA_ADVERTISED_LISTENERS;
    if (variable === "HOSTNAME_COMMAND" && !hasHost) result.KAFKA_ADVERTISED_HOST_NAME = output;
  }
  return result;
}
