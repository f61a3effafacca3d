// kafka-configs. Source: kafka.admin.ConfigCommand of Kafka 4.1.
import type { Admin } from "@moldau/client";
import { isKafkaClientError } from "@moldau/admin-kit";
import { exceptionOf, toText } from "../java-error";
import { bootstrapController, bootstrapServer, commandConfig } from "../options";
import type { KafkaTool, ToolRun } from "../tool";
import { changesOf } from "./changes";
import { checkEntities, entitiesOf } from "./entities";
import { alterQuotas, describeQuotas } from "./quotas";
import { alterResource, describeResources } from "./resources";
import { alterAccount, isAccountChange, describeAccounts } from "./scram";

/** Kafka's tool prints these errors as a single line, all others with the exception's name. */
const terse = ["UnsupportedVersionException", "InvalidConfigurationException"];

export const configsTool: KafkaTool = {
  name: "kafka-configs",
  purpose: "show and change quotas, and configurations of topics, brokers, groups and client metrics",
  summary:
    "This tool helps to manipulate and describe entity config for a topic, client, user, broker, ip, client-metrics or group",
  examples: [
    ["--bootstrap-server localhost:9092 --describe --topic orders", "values set on the topic"],
    ["--bootstrap-server localhost:9092 --describe --broker 1 --all", "all values with their sources"],
    ["--bootstrap-server localhost:9092 --alter --topic orders --add-config retention.ms=3600000", "change a value"],
    [
      "--bootstrap-server localhost:9092 --alter --topic orders --add-config 'cleanup.policy=[compact,delete]' --delete-config retention.ms",
      "change one value, reset another",
    ],
    [
      "--bootstrap-server localhost:9092 --alter --client billing --add-config consumer_byte_rate=1048576",
      "a quota of a client id",
    ],
    [
      "--bootstrap-server localhost:9092 --alter --user alice --add-config-file alice.properties",
      "an account: SCRAM-SHA-512=password=… in a file, since others on this machine can see command lines",
    ],
  ],
  describe(error) {
    if (!isKafkaClientError(error) || terse.includes(exceptionOf(error))) return undefined;
    return `Error while executing config command\njava.util.concurrent.ExecutionException: ${toText(error)}`;
  },
  command: {
    options: [
      bootstrapServer,
      bootstrapController,
      commandConfig,
      { flag: "describe", help: "show configurations" },
      { flag: "alter", help: "change them" },
      { flag: "all", help: "include values from files and defaults" },
      { flag: "topic", value: "topic", help: "topic to show or change" },
      { flag: "broker", value: "id", help: "broker to show or change" },
      { flag: "broker-defaults", help: "defaults of all brokers" },
      { flag: "broker-logger", value: "id", help: "log levels of a broker" },
      { flag: "group", value: "group", help: "group to show or change" },
      { flag: "client-metrics", value: "name", help: "client metrics resource to show or change" },
      { flag: "user", value: "user", help: "quotas of a user, and SCRAM-SHA-256 and SCRAM-SHA-512: the account" },
      { flag: "user-defaults", help: "default quotas of users" },
      { flag: "client", value: "client-id", help: "quotas of a client id, or with --user of this user and client id" },
      { flag: "client-defaults", help: "default quotas of client ids" },
      { flag: "ip", value: "ip", help: "quotas of an IP address" },
      { flag: "ip-defaults", help: "default quotas of IP addresses" },
      {
        flag: "entity-type",
        value: "type",
        help: "general form of the options above: topics, clients, users, brokers, broker-loggers, ips, client-metrics, groups",
      },
      { flag: "entity-name", value: "name", help: "name of the entity" },
      { flag: "entity-default", help: "the default entity" },
      { flag: "add-config", value: "k1=v1,k2=[v2,v3]", help: "values to set; use brackets around values with commas" },
      { flag: "add-config-file", value: "file", help: "properties file with values to set" },
      { flag: "delete-config", value: "k1,k2", help: "keys to reset" },
    ],
    async run(tool) {
      const entities = entitiesOf(tool.options);
      checkEntities(tool.options, entities);
      await tool.withAdmin((admin) => act(tool, admin, entities), { controllers: true });
    },
  },
};

async function act(tool: ToolRun, admin: Admin, entities: ReturnType<typeof entitiesOf>): Promise<void> {
  const [type] = entities.types as [string];
  const quotas = type === "users" || type === "clients" || type === "ips";
  if (tool.options.has("describe")) {
    if (!quotas) return describeResources(tool, admin, type, entities.names[0]);
    await describeQuotas(tool, admin, entities);
    return describeAccounts(tool, admin, entities);
  }
  const changes = await changesOf(tool);
  if (isAccountChange(entities, changes)) await alterAccount(admin, entities, changes);
  else if (quotas) await alterQuotas(admin, entities, changes);
  else await alterResource(admin, type, entities.names[0]!, changes);
  const name = entities.names[0]!;
  tool.print(
    name === ""
      ? `Completed updating default config for ${type} in the cluster.`
      : `Completed updating config for ${type.slice(0, -1)} ${name}.`,
  );
}
