import { existsSync } from "node:fs";
import { onReady } from "@moldau/container";
import { ensembleOf } from "../decide/ensemble";
import type { Service } from "../decide/service";
import { findBroker } from "./find-cluster";
import { runMoldau, say } from "./run-moldau";

interface HttpService {
  readonly command: readonly string[];
  /** The variables with which older versions of the service name ZooKeeper, and newer ones the brokers. */
  readonly cluster?: { readonly zooKeeper: string; readonly brokers: string };
}

const SERVICES: Record<Exclude<Service, "broker">, HttpService> = {
  registry: {
    command: ["registry"],
    cluster: {
      zooKeeper: "SCHEMA_REGISTRY_KAFKASTORE_CONNECTION_URL",
      brokers: "SCHEMA_REGISTRY_KAFKASTORE_BOOTSTRAP_SERVERS",
    },
  },
  rest: {
    command: ["rest"],
    cluster: { zooKeeper: "KAFKA_REST_ZOOKEEPER_CONNECT", brokers: "KAFKA_REST_BOOTSTRAP_SERVERS" },
  },
  connect: { command: ["connect", "worker"] },
  sql: { command: ["sql", "server"] },
};

const FIND_BROKER_MS = 120_000;
/** Confluent's images write these files from their variables. */
const FILES_OF_IMAGES = /^\/etc\/(schema-registry|kafka-rest)\/\1\.properties$/;

export async function startService(service: keyof typeof SERVICES, file?: string): Promise<void> {
  const { command, cluster } = SERVICES[service];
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
  runMoldau([...command, ...(hasFile ? ["--config", file] : [])]);
}
