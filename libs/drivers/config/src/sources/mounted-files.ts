// Files that the images of Kafka read when they are mounted. Source: `run` in apache/kafka, and libkafka.sh in bitnami/containers.
import { existsSync } from "node:fs";
import { join } from "node:path";
import type { Environment } from "./setting";

const APACHE = "/mnt/shared/config";

/** The configuration directories of bitnami/kafka. The first takes precedence. */
export function bitnamiDirectories(env: Environment): [mounted: string, own: string] {
  return [env["KAFKA_MOUNTED_CONF_DIR"] || "/bitnami/kafka/config", "/opt/bitnami/kafka/config"];
}

export function mountedConfigFile(env: Environment): string | undefined {
  return find("server.properties", [APACHE, ...bitnamiDirectories(env)]);
}

/** bitnami/kafka passes this file to Java as java.security.auth.login.config. */
export function mountedJaasFile(env: Environment): string | undefined {
  return find("kafka_jaas.conf", bitnamiDirectories(env));
}

function find(name: string, directories: readonly string[]): string | undefined {
  return directories.map((directory) => join(directory, name)).find(existsSync);
}
