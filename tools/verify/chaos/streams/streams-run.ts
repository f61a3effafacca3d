// `npm run verify -- chaos --streams`: an application of moldau/streams must compute exact sums while its instances and the cluster fail.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { SeededRandom } from "@moldau/base";
import { holdsWithin } from "@moldau/e2e-support";
import { delay, monotonicMs } from "../cluster/machine";
import type { RunBasics } from "../cluster/prepare";
import { between, shuffle } from "../cluster/random";
import { table } from "../verdicts/verdict";
import { Instance } from "./instance";
import { instanceFaults } from "./instance-faults";
import { type Finding, isComplete, judgeSums, type SumsHistory } from "./sums-verdict";
import { type Fault, startApacheKafka, startMoldau } from "./targets";
import { Workload } from "./workload";

const INSTANCES = 3;
const INSTANCE_CALM_MS = 3_000;
const RECOVERY_MS = 120_000;
/** A duplicate could follow the last expected update. */
const LAST_READ_MS = 3_000;

/** Returns the exit status: 0 if the sums are exact. */
export async function streamsRun(run: RunBasics): Promise<number> {
  const { options, say } = run;
  const target = await (options.apacheKafka ? startApacheKafka(run) : startMoldau(run));
  const instances = Array.from({ length: INSTANCES }, (_, i) => new Instance(`instance-${i}`, run, target.bootstrap));
  for (const instance of instances) instance.start();
  const workload = new Workload(target.bootstrap);
  const { history } = workload;
  const writing = new AbortController();
  const written = workload.write(new SeededRandom(options.seed), options.rate, writing.signal);
  await workload.open();

  const stalls: string[] = [];
  /** A fault that hits an idle application proves little, so each fault of an instance waits for new output. */
  const awaitOutput = async (): Promise<void> => {
    const { length } = history.updates;
    if (await holdsWithin(() => history.updates.length > length, RECOVERY_MS)) return;
    stalls.push(`no output for ${RECOVERY_MS / 1000} s after update ${length}`);
  };
  const injected: string[] = [];
  const inject = async (faults: readonly Fault[], seed: number, calm: (random: SeededRandom) => Promise<void>) => {
    const random = new SeededRandom(seed);
    const untilMs = monotonicMs() + options.minutes * 60_000;
    for (;;) {
      for (const fault of shuffle(random, faults)) {
        await calm(random);
        if (monotonicMs() >= untilMs) return;
        say(`${fault.name} (${history.updates.length} of ${history.payments.length} payments are added)`);
        injected.push(fault.name);
        await fault.inject(random);
      }
    }
  };
  const pause = (random: SeededRandom, averageMs: number) => delay(between(random, 0.5, 1.5) * averageMs);

  await awaitOutput();
  await Promise.all([
    inject(target.faults, options.seed + 1, (random) => pause(random, target.calmMs)),
    inject(instanceFaults(instances), options.seed + 2, async (random) => {
      await pause(random, INSTANCE_CALM_MS);
      await awaitOutput();
    }),
  ]);
  say("all faults are healed; waiting for the last sums");
  writing.abort();
  await written;
  await holdsWithin(() => isComplete(history), RECOVERY_MS);
  await Promise.all(instances.map((instance) => instance.stop()));
  await delay(LAST_READ_MS);
  await workload.close();
  await target.stop();

  const findings: Finding[] = [
    ...judgeSums(history),
    { invariant: "output-resumes", checked: injected.length, violations: stalls },
    {
      invariant: "process-goes-on",
      checked: instances.reduce((sum, { starts }) => sum + starts, 0),
      violations: [...instances.flatMap(({ violations }) => violations), ...target.violations()],
    },
  ];
  writeFileSync(join(run.directory, "history.json"), JSON.stringify(history));
  writeFileSync(join(run.directory, "violations.json"), JSON.stringify(findings, null, 2));
  const title = `${target.name}, ${options.atLeastOnce ? "at-least-once" : "exactly-once"}, seed ${options.seed}`;
  process.stdout.write(report(title, history, injected, findings));
  return findings.some(({ violations }) => violations.length > 0) ? 1 : 0;
}

function report(title: string, history: SumsHistory, injected: string[], findings: Finding[]): string {
  const acknowledged = history.payments.filter(({ isAcknowledged }) => isAcknowledged).length;
  const faults = [...new Set(injected)].sort().map((name) => [name, injected.filter((each) => each === name).length]);
  const verdicts = findings.map(({ invariant, checked, violations: { length } }) => {
    return [invariant, checked, length, length > 0 ? "VIOLATED" : "held"];
  });
  const examples = findings.flatMap(({ invariant, violations }) =>
    violations.slice(0, 3).map((violation) => `${invariant}: ${violation}\n`),
  );
  return [
    `\n${title}: ${acknowledged} of ${history.payments.length} payments acknowledged`,
    table(["fault", "times"], faults),
    table(["invariant", "checked", "violations", "verdict"], verdicts),
    examples.join(""),
  ].join("\n\n");
}
