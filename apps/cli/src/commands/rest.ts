import { once } from "node:events";
import type { Command } from "commander";
import { collect, examples, type Session, targetFlags, usageError } from "@moldau/admin-kit";

interface Options {
  listen?: string;
  advertise?: string;
  name?: string[];
  registry?: string;
  tlsKeystore?: string;
  tlsTruststore?: string;
  config?: string;
}

export function rest(program: Command, session: Session): void {
  program
    .command("rest")
    .description("produce, consume and administer over HTTP, for clients of Confluent's REST proxy")
    .option("--listen <host:port>", "where; 127.0.0.1:8082 by default")
    .option("--advertise <url>", "the address at which other proxies of this cluster reach this proxy")
    .option("--name <host>", "name by which a reverse proxy or a browser calls it; repeat it", collect)
    .option("--registry <url>", "schema registry, for Avro, JSON Schema and Protobuf")
    .option("--tls-keystore <path>", "key and certificate for HTTPS")
    .option("--tls-truststore <file>", "CA of the other proxies' certificates")
    .option("--config <file>", "kafka-rest.properties; KAFKA_REST_* variables and flags take precedence")
    .addHelpText(
      "after",
      examples([
        ["moldau rest", "then: curl localhost:8082/topics"],
        ["moldau rest --profile prod --listen 0.0.0.0:8082", "for another cluster, reachable from other machines"],
        ["moldau rest --config kafka-rest.properties", "in place of kafka-rest-start"],
      ]),
    )
    .action((options: Options) => run(session, options, Object.values(targetFlags(program)).some(Boolean)));
}

async function run(session: Session, given: Options, namesCluster: boolean): Promise<void> {
  const { terminal } = session;
  const interrupted = terminal.interrupted();
  const warn = (text: string): Promise<void> => terminal.notes.write(`warning: ${text}\n`);
  // Loaded only here, so that other commands start fast.
  const { readSettings, startRestProxy } = await import("@moldau/rest-proxy");
  const client = await session.clientOptions();
  const { options, warnings } = await readSettings({
    text: given.config && (await terminal.readFile(given.config)),
    env: terminal.env,
    client,
    flags: {
      "bootstrap.servers": namesCluster ? client.bootstrap.join() : undefined,
      listeners: given.listen,
      "advertised.listeners": given.advertise,
      "moldau.host.names": given.name?.join(),
      "schema.registry.url": given.registry,
      "ssl.keystore.location": given.tlsKeystore,
      "ssl.truststore.location": given.tlsTruststore,
    },
  }).catch((error: Error) => Promise.reject(usageError(error.message)));
  for (const warning of warnings) await warn(warning);
  await terminal.reach(options.client.bootstrap);
  const proxy = await startRestProxy({ ...options, onProblem: ({ message }) => void warn(message) }).catch(
    (error: Error) => Promise.reject(usageError(error.message)),
  );
  try {
    await session.print({ data: { url: proxy.url }, text: () => `REST proxy ready: ${proxy.url}` });
    if (!interrupted.aborted) await once(interrupted, "abort");
  } finally {
    await proxy.close();
  }
}
