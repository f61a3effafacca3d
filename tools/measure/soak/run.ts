// npm run verify -- soak: a month of churn against one server, and whether anything in it grows.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { parseArgs } from "node:util";
import { configFor, EACH_HOUR, playHour } from "./churn";
import { type Sample, startServer } from "./server";
import { describeSample, judge } from "./verdict";

const USAGE = `npm run verify -- soak [-- OPTIONS]
Plays a month of clients, groups, topics and transactions that come and go, and shows what grows in the server. Needs Linux.

  --days N         days to play (30)
  --minutes N      in how many minutes (one for each day)
  --brief          two days in 20 seconds: shows that the tool works, and is too short for a verdict
  --program FILE   another build's standalone.cjs

Examples:
  npm run verify -- soak
  npm run verify -- soak --days 365 --minutes 120`;

/** In shorter runs the second quarter is still part of the warm-up. */
const VERDICT_DAYS_MIN = 20;

async function main(): Promise<number> {
  const [text, flag] = [{ type: "string" }, { type: "boolean" }] as const;
  const { values } = parseArgs({ options: { days: text, minutes: text, program: text, brief: flag, help: flag } });
  if (values.help || process.platform !== "linux") {
    console.log(values.help ? USAGE : "SKIPPED soak: it needs Linux");
    return 0;
  }
  const days = Number(values.days ?? (values.brief ? 2 : 30));
  const minutes = Number(values.minutes ?? (values.brief ? 1 / 3 : days));
  if (!(Number.isInteger(days) && days > 0 && minutes > 0))
    throw new Error("--days and --minutes take numbers above 0");
  const totals = Object.entries(EACH_HOUR).map(([name, count]) => `${count * days * 24} ${name}`);
  console.log(`${days} days: ${totals.join(", ")}`);

  const program = values.program ?? join(__dirname, "../../../apps/standalone/dist/standalone.cjs");
  const samples = await play({ program, hours: days * 24, hourMs: (minutes * 60_000) / (days * 24) });
  const { report, growing } = judge(samples);
  const share = Math.round((100 * samples.at(-1)!.cpuMs) / performance.now());
  console.log(
    `\n${report}\n\n${(performance.now() / 60_000).toFixed(1)} minutes; the server used ${share} % of a core`,
  );
  if (days < VERDICT_DAYS_MIN) {
    console.log(`soak: no request failed; a verdict on growth needs ${VERDICT_DAYS_MIN} days`);
    return 0;
  }
  console.log(growing.length === 0 ? "soak passed: nothing grows" : `soak FAILED, growing: ${growing.join(", ")}`);
  return growing.length === 0 ? 0 : 1;
}

async function play({ program, hours, hourMs }: { program: string; hours: number; hourMs: number }): Promise<Sample[]> {
  const directory = mkdtempSync(join(tmpdir(), "moldau-soak-"));
  process.once("exit", () => rmSync(directory, { recursive: true, force: true, maxRetries: 5 }));
  const server = await startServer({ program, directory, config: configFor(hourMs) });
  for (const signal of ["SIGINT", "SIGTERM"])
    process.on(signal, () => void server.stop().then(() => process.exit(130)));
  try {
    const samples: Sample[] = [];
    const startMs = performance.now();
    for (let hour = 1; hour <= hours; hour++) {
      await playHour(server.bootstrap, hour - 1);
      await delay(Math.max(0, startMs + hour * hourMs - performance.now()));
      if (hour % 2 === 0) samples.push(await server.sample());
      if (hour % 24 === 0) console.log(`day ${String(hour / 24).padStart(2)}: ${describeSample(samples.at(-1)!)}`);
    }
    return samples;
  } finally {
    await server.stop();
  }
}

main().then(
  (status) => process.exit(status),
  (error: Error) => {
    console.error(`soak: ${error.message}`);
    process.exit(1);
  },
);
