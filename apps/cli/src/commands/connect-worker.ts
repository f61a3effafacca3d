import { once } from "node:events";
import type { Command } from "commander";
import { examples, type Session, targetFlags, usageError } from "@moldau/admin-kit";

export function connectWorker(connect: Command, session: Session): void {
  connect
    .command("worker")
    .description("run a worker, in place of connect-distributed.sh")
    .argument("[file]", "connect-distributed.properties; CONNECT_* variables and flags take precedence")
    .option("--listen <host:port>", "address of the REST API; 127.0.0.1:8083 by default")
    .addHelpText(
      "after",
      examples([
        ["moldau connect worker connect-distributed.properties", "with the file of Kafka's worker"],
        ["moldau connect worker worker.properties --listen 127.0.0.1:8084", "a second worker on this machine"],
      ]),
    )
    .action((file: string | undefined, { listen }: { listen?: string }) =>
      run(session, { file, listen, namesCluster: Object.values(targetFlags(connect.parent!)).some(Boolean) }),
    );
}

async function run(session: Session, given: { file?: string; listen?: string; namesCluster: boolean }): Promise<void> {
  const { terminal } = session;
  const log = (level: string, message: string): void =>
    void terminal.notes.write(`${level === "warn" ? "warning: " : ""}${message}\n`);
  // Loaded only here, so that other commands start fast.
  const { readSettings, startWorker, tuneHeap } = await import("@moldau/connect-worker");
  const client = await session.clientOptions();
  const { config, warnings } = await readSettings({
    text: given.file && (await terminal.readFile(given.file)),
    env: terminal.env,
    client,
    flags: { "bootstrap.servers": given.namesCluster ? client.bootstrap.join() : undefined, listeners: given.listen },
  }).catch((error: Error) => Promise.reject(usageError(error.message)));
  for (const warning of warnings) log("warn", warning);
  await terminal.reach(config.client.bootstrap);
  tuneHeap();
  const worker = await startWorker(config, log).catch((error: NodeJS.ErrnoException) => {
    if (error.code !== "EADDRINUSE") throw error;
    throw usageError(`${error.message}; "moldau up" already includes a worker, and --listen chooses another port`);
  });
  const interrupted = terminal.interrupted();
  try {
    await session.print({ data: { url: worker.url }, text: () => `connect worker ready: ${worker.url}` });
    if (!interrupted.aborted) await Promise.race([worker.failed, once(interrupted, "abort")]);
  } finally {
    await worker.close();
  }
}
