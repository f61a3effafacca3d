import { once } from "node:events";
import { readFile } from "node:fs/promises";
import { terminationSignal } from "@moldau/client";
import { textOf } from "@moldau/config";
import { readSettings, startWorker, tuneHeap } from "@moldau/connect-worker";

const usage = `Usage: moldau-connect [connect-distributed.properties]

Runs a Connect worker, in place of connect-distributed.sh. Variables take precedence over the file.

Examples:
  moldau-connect /etc/kafka/connect-distributed.properties
  CONNECT_BOOTSTRAP_SERVERS=kafka:9092 CONNECT_LISTENERS=http://0.0.0.0:8083 moldau-connect connect-distributed.properties`;

const log = (level: string, message: string): void => void process.stderr.write(`${level}: ${message}\n`);

async function main([file, ...more]: string[]): Promise<void> {
  if (file === "--help" || file === "-h") return void process.stdout.write(`${usage}\n`);
  if (file?.startsWith("-") || more.length > 0) throw new Error("expected one properties file, or none; see --help");
  const { config, warnings } = await readSettings({ text: file && textOf(await readFile(file)), env: process.env });
  for (const warning of warnings) log("warn", warning);
  tuneHeap();
  const worker = await startWorker(config, log);
  const ended = once(terminationSignal(), "abort");
  process.stdout.write(`connect worker ready: ${worker.url}\n`);
  await Promise.race([ended, worker.failed]).finally(() => worker.close());
}

main(process.argv.slice(2)).catch((error: Error) => {
  log("moldau-connect", error.message);
  process.exitCode = 1;
});
