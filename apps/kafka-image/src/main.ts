// The program of the image that replaces Kafka's images. Links give it the names of their scripts and tools, and the name chooses the
// command. Each command loads only its own code, because health checks start this program every few seconds.
import { basename } from "node:path";
import { serviceOf } from "./decide/service";
import { runMoldau } from "./start/run-moldau";

const name = basename(process.argv[1]!).replace(/\.sh$/, "");
const args = process.argv.slice(2);

async function run(): Promise<void> {
  switch (name) {
    case "launch":
    case "start":
    case "server": {
      const service = serviceOf(process.env);
      if (service === "broker") return (await import("./start/start-broker.js")).startBroker(args);
      return (await import("./start/start-service.js")).startService(service);
    }
    case "kafka-server-start":
      return (await import("./start/start-broker.js")).startBroker(args);
    case "schema-registry-start":
      return (await import("./start/start-service.js")).startService("registry", args[0]);
    case "kafka-rest-start":
      return (await import("./start/start-service.js")).startService("rest", args[0]);
    case "connect-distributed":
      return (await import("./start/start-service.js")).startService("connect", args[0]);
    case "ksql-server-start":
    case "ksqldb-server":
      return (await import("./start/start-service.js")).startService("sql", args[0]);
    case "ksql":
    case "ksqldb-cli":
      return (await import("./commands/ksql.js")).ksql(args);
    case "confluent-hub":
      return (await import("./commands/confluent-hub.js")).confluentHub(args);
    case "watch-topic":
    case "create-topic":
    case "list-topics":
      return (await import("./commands/debezium-tool.js")).debeziumTool(name, args);
    case "healthcheck":
      return (await import("./commands/health-check.js")).healthCheck();
    case "cub":
    case "dub":
    case "ub":
      return (await import("./commands/utility-belt.js")).utilityBelt(name, args);
    case "test-cluster":
      return runMoldau([name, ...args]);
    default:
      return (await import("./commands/kafka-tool.js")).kafkaTool(name, args);
  }
}

// The first process of a container gets only the signals that it handles. A server or tool has its own handlers once it runs.
const exitAtSignal = (signal: string): void => {
  if (process.listenerCount(signal) === 1) process.exit(signal === "SIGINT" ? 130 : 143);
};
process.on("SIGINT", exitAtSignal).on("SIGTERM", exitAtSignal);

run().catch((error: Error) => {
  console.error(`${name === "launch" ? "moldau" : name}: ${error.message}`);
  process.exit(1);
});
