// npm run verify -- stopwatch: measures how long a single request blocks the event loop, for every API; see README.md.
import { ApiKey } from "@moldau/protocol";
import type { Finding } from "./measure";
import { Measurement } from "./measurement";
import { help, parseOptions, UsageError } from "./options";
import { byRoom, findingTable } from "./report";

async function main(): Promise<number> {
  const options = parseOptions(process.argv.slice(2));
  if (options === undefined) {
    process.stdout.write(`${help}\n`);
    return 0;
  }
  for (const name of options.apis) if (!(name in ApiKey)) throw new UsageError(`--api ${name}: there is no such API`);
  const measurement = new Measurement(options, (line) => void process.stderr.write(`${line}\n`));
  for (const signal of ["SIGINT", "SIGTERM"] as const) {
    process.on(signal, () => void measurement.stop().then(() => process.exit(1)));
  }
  const findings: Finding[] = [];
  try {
    for await (const finding of measurement.findings()) findings.push(finding);
  } finally {
    await measurement.stop();
  }
  const over = findings.filter(({ isOver }) => isOver);
  process.stdout.write(`${findingTable(findings)}\n${byRoom(over)}
${over.length} of ${findings.length} requests blocked the event loop for more than ${measurement.limitMs.toFixed(0)} ms\n`);
  return over.length > 0 ? 1 : 0;
}

main().then(
  (status) => process.exit(status),
  (error: unknown) => {
    process.stderr.write(`stopwatch: ${error instanceof UsageError ? error.message : (error as Error).stack}\n`);
    process.exit(2);
  },
);
