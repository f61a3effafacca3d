// Clusters with logins and ACLs, from one and the same configuration file.
import { type ChildProcess, spawn } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { formatOnce } from "@moldau/container";
import { ReferenceCluster } from "../../../support/apache-kafka/reference.mjs";
import { administrator, passwordOf, userCount } from "./rights";

const moldau = join(__dirname, "../../../../apps/cli/bin/moldau.cjs");
const plain = "org.apache.kafka.common.security.plain.PlainLoginModule required";
const scram = "org.apache.kafka.common.security.scram.ScramLoginModule required;";

export interface SecuredCluster {
  /** Where clients log in. */
  readonly bootstrap: string;
  start(): Promise<void>;
  stop(): Promise<void>;
}

/** The keys that both need, with the ports from `port` on: nodes, clients, and 50 above it the controller. */
function securedConfig(port: number, options: Record<string, string>): Record<string, string> {
  const users = Array.from({ length: userCount }, (_, i) => `u${i}`).map(
    (user) => `user_${user}="${passwordOf(user)}"`,
  );
  const listeners = [`PLAINTEXT://127.0.0.1:${port}`, `CLIENTS://127.0.0.1:${port + 1}`];
  return {
    listeners: [...listeners, `CONTROLLER://127.0.0.1:${port + 50}`].join(","),
    "advertised.listeners": listeners.join(","),
    "inter.broker.listener.name": "PLAINTEXT",
    "listener.security.protocol.map": "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,CLIENTS:SASL_PLAINTEXT",
    "listener.name.clients.sasl.enabled.mechanisms": "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512",
    "listener.name.clients.plain.sasl.jaas.config": `${plain} user_${administrator.user}="${administrator.password}" ${users.join(" ")};`,
    "listener.name.clients.scram-sha-256.sasl.jaas.config": scram,
    "listener.name.clients.scram-sha-512.sasl.jaas.config": scram,
    "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
    // The node's own listeners have no login.
    "super.users": `User:${administrator.user};User:ANONYMOUS`,
    "delegation.token.secret.key": "the-secret-of-both-clusters",
    ...options,
  };
}

interface Place {
  readonly dir: string;
  readonly port: number;
  readonly options: Record<string, string>;
}

export function securedKafka({ dir, port, options }: Place): SecuredCluster {
  const cluster = new ReferenceCluster({ dir, port, options: securedConfig(port, options) });
  return {
    bootstrap: `127.0.0.1:${port + 1}`,
    start: () => cluster.start(),
    stop: () => cluster.stop(),
  };
}

/** `moldau server` with the file that Apache Kafka gets. */
export function securedMoldau({ dir, port, options }: Place): SecuredCluster {
  let server: ChildProcess | undefined;
  return {
    bootstrap: `127.0.0.1:${port + 1}`,
    async start() {
      const file = join(dir, "server.properties");
      mkdirSync(dirname(file), { recursive: true });
      const config = {
        "process.roles": "broker,controller",
        "node.id": "1",
        "controller.quorum.voters": `1@127.0.0.1:${port + 50}`,
        "controller.listener.names": "CONTROLLER",
        "log.dirs": join(dir, "data"),
        ...securedConfig(port, options),
      };
      writeFileSync(
        file,
        Object.entries(config)
          .map(([key, value]) => `${key}=${value}\n`)
          .join(""),
        { mode: 0o600 },
      );
      formatOnce([config["log.dirs"]]);
      const admin = `127.0.0.1:${port + 51}`;
      const args = [moldau, "server", file, "-o", `moldau.admin.listener=${admin}`];
      const child = (server = spawn(process.execPath, args, { stdio: ["ignore", "ignore", "pipe"] }));
      process.once("exit", () => child.kill());
      let said = "";
      child.stderr.on("data", (data) => (said = `${said}${String(data)}`.slice(-4000)));
      for (const deadline = Date.now() + 60_000; ; await new Promise((resolve) => setTimeout(resolve, 50))) {
        if ((await fetch(`http://${admin}/readyz`).catch(() => undefined))?.ok) return;
        if (child.exitCode !== null || Date.now() > deadline) throw new Error(`moldau server is not ready: ${said}`);
      }
    },
    async stop() {
      if (server === undefined || server.exitCode !== null) return;
      const ended = new Promise((resolve) => server!.once("exit", resolve));
      server.kill("SIGTERM");
      await ended;
    },
  };
}
