// Starts the schema registry, the REST proxy, a Connect worker or a SQL server in a container that was configured for the original.
import { spawn } from "node:child_process";
import { existsSync, globSync } from "node:fs";
import { readConfigFile, splitList } from "@moldau/config";
import { onReady } from "@moldau/container";
import { type Environment, Rejection } from "../decide/given";
import { isBuiltIn, javaPluginProblem } from "../decide/plugins";
import { embeddedWorkerVariables, PREFIXES, serviceVariables } from "../decide/service-variables";
import { runMoldau, say } from "./run-moldau";

interface HttpService {
  readonly command: readonly string[];
  /** The arguments before the name of a file. */
  readonly fileFlag?: readonly string[];
  /** Scripts wait for this text in the log of the original. */
  readonly readyText: string;
  /** The variables with which older versions of the service name ZooKeeper, and newer ones the brokers. */
  readonly cluster?: { readonly zooKeeper: string; readonly brokers: string };
}

const SERVICES: Record<keyof typeof PREFIXES, HttpService> = {
  registry: {
    command: ["registry"],
    fileFlag: ["--config"],
    readyText: "Server started, listening for requests...",
    cluster: {
      zooKeeper: "SCHEMA_REGISTRY_KAFKASTORE_CONNECTION_URL",
      brokers: "SCHEMA_REGISTRY_KAFKASTORE_BOOTSTRAP_SERVERS",
    },
  },
  rest: {
    command: ["rest"],
    fileFlag: ["--config"],
    readyText: "Server started, listening for requests...",
    cluster: { zooKeeper: "KAFKA_REST_ZOOKEEPER_CONNECT", brokers: "KAFKA_REST_BOOTSTRAP_SERVERS" },
  },
  connect: {
    command: ["connect", "worker"],
    readyText: "Kafka Connect started; Finished starting connectors and tasks",
  },
  sql: { command: ["sql", "server"], readyText: "Server up and running" },
};

const FIND_BROKERS_MS = 120_000;
/** Confluent's images write these files from their variables. */
const FILES_OF_IMAGES = /^\/etc\/(schema-registry|kafka-rest|kafka-connect|ksql(db)?-server)\/\1\.properties$/;
/** The original images load Java plug-ins from these folders by default. */
const PLUGIN_FOLDERS = ["/usr/share/java", "/usr/share/confluent-hub-components", "/kafka/connect"];

export async function startService(service: keyof typeof SERVICES, file?: string): Promise<void> {
  const { command, fileFlag = [], readyText, cluster } = SERVICES[service];
  const { env } = process;
  if (service === "sql" && env.KSQL_KSQL_QUERIES_FILE) {
    const file = env.KSQL_KSQL_QUERIES_FILE;
    throw new Rejection(
      `KSQL_KSQL_QUERIES_FILE is not supported. Remove it, and run "ksql --file ${file} http://HOST:8088" once the server is ready. ` +
        "The server then also accepts statements from everyone who can reach its port.",
    );
  }
  const worker = service === "sql" ? embeddedWorkerVariables(env) : undefined;
  if (worker !== undefined) startEmbeddedWorker(worker);
  const { env: completed, ignored } = serviceVariables(service, env);
  for (const name of Object.keys(env)) if (!(name in completed)) delete env[name];
  Object.assign(env, completed);
  if (ignored.length > 0) say(`Moldau needs no Java, and ignores ${ignored.join(", ")}.`);
  const connect = cluster && env[cluster.zooKeeper];
  if (cluster && connect) {
    env[cluster.brokers] ||= await (await import("../zookeeper/clients.js")).findBrokers(connect, FIND_BROKERS_MS);
    delete env[cluster.zooKeeper];
  }
  onReady(() => say(readyText));
  const hasFile = file !== undefined && (existsSync(file) || !FILES_OF_IMAGES.test(file));
  const keysOfFile = hasFile && existsSync(file) ? readConfigFile(file).entries.map(({ key }) => key) : [];
  // The original images accept passwords on an http listener, and the user's file has asked for that listener.
  if (!keysOfFile.includes("moldau.tls.proxies")) env[`${PREFIXES[service]}MOLDAU_TLS_PROXIES`] ??= "0.0.0.0/0,::/0";
  if (service === "connect") prepareWorker(hasFile);
  runMoldau([...command, ...(hasFile ? [...fileFlag, file] : [])]);
}

function prepareWorker(hasFile: boolean): void {
  const { env } = process;
  const named = splitList(env.CONNECT_PLUGIN_PATH ?? "");
  // Files name folders of the original image, which this one lacks.
  if (named.length > 0) env.CONNECT_PLUGIN_PATH = named.filter((path) => existsSync(path)).join();
  const folders = [...new Set([...named, ...PLUGIN_FOLDERS])].filter((path) => existsSync(path));
  const jars = folders.flatMap((cwd) => globSync("**/*.jar", { cwd }));
  const missing = [...new Set(jars.map((path) => path.split("/")[0]!))].filter((name) => !isBuiltIn(name));
  // The worker starts, because the files may be for a connector that is never created. The API rejects such a connector.
  if (missing.length > 0) say(`WARNING: ${javaPluginProblem(missing)}`);
  if (hasFile || env.CONNECT_AUTHENTICATION_METHOD || /SASL/i.test(env.CONNECT_SECURITY_PROTOCOL ?? "")) return;
  env.CONNECT_AUTHENTICATION_METHOD = "NONE";
  say("As with the original image, callers of the REST API do not authenticate.");
}

/** The worker is a process of its own. The container ends if it does, so that a restart policy applies to both. */
function startEmbeddedWorker(env: Environment): void {
  const worker = spawn("connect-distributed", { env, stdio: ["ignore", "inherit", "inherit"] });
  let isStopping = false;
  const stop = (): void => {
    isStopping = true;
    worker.kill();
  };
  process.once("SIGTERM", stop).once("SIGINT", stop).once("exit", stop);
  worker.unref();
  worker.once("exit", (status, signal) => {
    if (isStopping) return;
    console.error(`moldau: the Connect worker of KSQL_CONNECT_GROUP_ID has exited (${status ?? signal})`);
    process.exit(1);
  });
}
