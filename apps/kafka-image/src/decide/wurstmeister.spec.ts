import { variablesOfCommands } from "./wurstmeister";

const outputOf = (variable: string) => (variable === "PORT_COMMAND" ? "7" : "host");

test("the output of commands replaces their placeholders, or is the advertised host", () => {
  const env = { HOSTNAME_COMMAND: "a", PORT_COMMAND: "b" };
  const listeners = { KAFKA_ADVERTISED_LISTENERS: "A://_{HOSTNAME_COMMAND}:_{PORT_COMMAND}" };
  expect(variablesOfCommands({ ...env, ...listeners }, outputOf)).toEqual({ KAFKA_ADVERTISED_LISTENERS: "A://host:7" });
  expect(variablesOfCommands(env, outputOf)).toEqual({ KAFKA_ADVERTISED_HOST_NAME: "host" });
});
