import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { formatProperties } from "@moldau/base";
import { makePrivateDirectory } from "@moldau/disk";

export interface ClientLogin {
  bootstrap: readonly string[];
  username: string;
  password: string;
  /** PEM file with the CA of the servers. */
  trusted: string;
  registryUrl?: string | undefined;
}

/** Writes the settings with which clients authenticate, in the format of each client library. Only the owner may read the files. */
export function writeClientFiles(folder: string, login: ClientLogin): string[] {
  makePrivateDirectory(folder);
  return Object.entries({
    "client.properties": java(login),
    "librdkafka.conf": librdkafka(login),
    "kafkajs.cjs": kafkajs(login),
  }).map(([name, text]) => {
    const path = join(folder, name);
    writeFileSync(path, text, { mode: 0o600 });
    return path;
  });
}

/** Returns the settings of Java's clients for SCRAM over TLS. */
export function scramLogin({ username, password }: Pick<ClientLogin, "username" | "password">): [string, string][] {
  const module = "org.apache.kafka.common.security.scram.ScramLoginModule";
  return [
    ["security.protocol", "SASL_SSL"],
    ["sasl.mechanism", "SCRAM-SHA-512"],
    ["sasl.jaas.config", `${module} required username="${username}" password="${password}";`],
  ];
}

/** Returns the settings for Java clients, Kafka's tools (--command-config) and moldau. */
function java({ bootstrap, username, password, trusted, registryUrl }: ClientLogin): string {
  return formatProperties(
    new Map([
      ["bootstrap.servers", bootstrap.join(",")],
      ...scramLogin({ username, password }),
      ["ssl.truststore.type", "PEM"],
      ["ssl.truststore.location", trusted],
      ...(registryUrl === undefined ? [] : [["schema.registry.url", registryUrl] as const]),
    ]),
  );
}

/** Returns the settings for kcat (-F) and all clients on librdkafka. */
function librdkafka({ bootstrap, username, password, trusted }: ClientLogin): string {
  return `bootstrap.servers=${bootstrap.join(",")}
security.protocol=SASL_SSL
sasl.mechanism=SCRAM-SHA-512
sasl.username=${username}
sasl.password=${password}
ssl.ca.location=${trusted}
`;
}

function kafkajs({ bootstrap, username, password, trusted }: ClientLogin): string {
  const text = (value: unknown): string => JSON.stringify(value);
  return `// new Kafka(require("./kafkajs.cjs"))
const { readFileSync } = require("node:fs");
module.exports = {
  brokers: ${text(bootstrap)},
  ssl: { ca: [readFileSync(${text(trusted)}, "utf8")] },
  sasl: { mechanism: "scram-sha-512", username: ${text(username)}, password: ${text(password)} },
};
`;
}
