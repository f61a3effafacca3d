import { once } from "node:events";
import type { Command } from "commander";
import { collect, examples, type Session, targetFlags, usageError } from "@moldau/admin-kit";

interface Options {
  listen?: string;
  advertise?: string;
  name?: string[];
  tlsKeystore?: string;
  tlsTruststore?: string;
  config?: string;
}

export function registry(program: Command, session: Session): void {
  program
    .command("registry")
    .description("serve schemas over HTTP, for clients of Confluent's registry; stores them in the cluster")
    .option("--listen <host:port>", "where; 127.0.0.1:8081 by default")
    .option("--advertise <url>", "the address at which other registry nodes reach this node")
    .option("--name <host>", "name by which a reverse proxy or a browser calls it; repeat it", collect)
    .option("--tls-keystore <path>", "key and certificate for HTTPS")
    .option("--tls-truststore <file>", "CA of the other nodes' certificates")
    .option("--config <file>", "schema-registry.properties; SCHEMA_REGISTRY_* variables and flags take precedence")
    .addHelpText(
      "after",
      examples([
        ["moldau registry --bootstrap kafka:9092", "schema.registry.url=http://127.0.0.1:8081"],
        ["moldau registry --profile prod --listen 0.0.0.0:8081", "one of several nodes, reachable from other machines"],
        ["moldau registry --config schema-registry.properties", "in place of schema-registry-start"],
      ]),
    )
    .action((options: Options) => run(session, options, Object.values(targetFlags(program)).some(Boolean)));
}

async function run(session: Session, given: Options, namesCluster: boolean): Promise<void> {
  const { terminal } = session;
  const interrupted = terminal.interrupted();
  const log = (level: string, message: string): void =>
    void terminal.notes.write(`${level === "warn" ? "warning: " : ""}${message}\n`);
  // Loaded only here, so that other commands start fast.
  const { readSettings, startRegistry } = await import("@moldau/schema-registry");
  const client = await session.clientOptions();
  const { options, warnings } = await readSettings({
    text: given.config && (await terminal.readFile(given.config)),
    env: terminal.env,
    client,
    flags: {
      "kafkastore.bootstrap.servers": namesCluster ? client.bootstrap.join() : undefined,
      listeners: given.listen,
      "moldau.advertised.url": given.advertise,
      "moldau.host.names": given.name?.join(),
      "ssl.keystore.location": given.tlsKeystore,
      "ssl.truststore.location": given.tlsTruststore,
    },
  }).catch((error: Error) => Promise.reject(usageError(error.message)));
  for (const warning of warnings) log("warn", warning);
  await terminal.reach(options.client.bootstrap);
  const running = await startRegistry({ ...options, log }).catch((error: NodeJS.ErrnoException) => {
    if (error.code !== "EADDRINUSE") throw error;
    throw usageError(`${error.message}; "moldau up" already includes a registry, and --listen chooses another port`);
  });
  try {
    await session.print({ data: { url: running.url }, text: () => `schema registry ready: ${running.url}` });
    if (!interrupted.aborted) await Promise.race([running.failed, once(interrupted, "abort")]);
  } finally {
    await running.close();
  }
}
