import { existsSync } from "node:fs";
import { readConfigFile } from "@moldau/config";
import { onReady } from "@moldau/container";
import { ensembleOf } from "../decide/ensemble";
import type { Service } from "../decide/service";
import { findBroker } from "./find-cluster";
import { runMoldau, say } from "./run-moldau";

interface HttpService {
  readonly command: readonly string[];
  /** The beginning of its variables. */
  readonly prefix: string;
  /** The variables with which older versions of the service name ZooKeeper, and newer ones the brokers. */
  readonly cluster?: { readonly zooKeeper: string; readonly brokers: string };
}

const SERVICES: Record<Exclude<Service, "broker">, HttpService> = {
  registry: {
    command: ["registry"],
    prefix: "SCHEMA_REGISTRY_",
    cluster: {
      zooKeeper: "SCHEMA_REGISTRY_KAFKASTORE_CONNECTION_URL",
      brokers: "SCHEMA_REGISTRY_KAFKASTORE_BOOTSTRAP_SERVERS",
    },
  },
  rest: {
    command: ["rest"],
    prefix: "KAFKA_REST_",
    cluster: { zooKeeper: "KAFKA_REST_ZOOKEEPER_CONNECT", brokers: "KAFKA_REST_BOOTSTRAP_SERVERS" },
  },
  connect: { command: ["connect", "worker"], prefix: "CONNECT_" },
  sql: { command: ["sql", "server"], prefix: "KSQL_" },
};

const FIND_BROKER_MS = 120_000;
/** Confluent's images write these files from their variables. */
const FILES_OF_IMAGES = /^\/etc\/(schema-registry|kafka-rest)\/\1\.properties$/;

export async function startService(service: keyof typeof SERVICES, file?: string): Promise<void> {
  const { command, prefix, cluster } = SERVICES[service];
  const { env } = process;
  const connect = cluster && env[cluster.zooKeeper];
  if (cluster && connect) {
    say(`${cluster.zooKeeper} names ZooKeeper. The service connects only to the brokers.`);
    const brokers = env[cluster.brokers] || (await findBroker(ensembleOf(connect), FIND_BROKER_MS));
    Object.assign(env, { [cluster.brokers]: brokers });
    delete env[cluster.zooKeeper];
  }
  // Scripts wait for this text in the log of Confluent's services.
  onReady(() => say("Server started, listening for requests..."));
  const hasFile = file !== undefined && (existsSync(file) || !FILES_OF_IMAGES.test(file));
  // The original images accept passwords on an http listener, and the user's file has asked for that listener.
  const entries = hasFile && existsSync(file) ? readConfigFile(file).entries : [];
  if (!entries.some(({ key }) => key === "moldau.tls.proxies")) env[`${prefix}MOLDAU_TLS_PROXIES`] ??= "0.0.0.0/0,::/0";
  runMoldau([...command, ...(hasFile ? ["--config", file] : [])]);
}
