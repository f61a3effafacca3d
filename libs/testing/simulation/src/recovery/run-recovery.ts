import { SeededRandom } from "@moldau/base";
import { SimulatedStore } from "../tiering/simulated-store";
import { SIMULATION, type VirtualTime } from "../time/virtual-time";
import { Trace } from "../trace";
import type { SimulationViolation } from "../world";
import type { Site } from "./cluster";
import { describeEvent, drawEvents } from "./events";
import { Violation } from "./model";
import { runEvent } from "./procedures";
import { Scene } from "./scene";

const RUN_MS = 1_800_000;

/** The model test of recovery: after each event, clients must read exactly what was acknowledged. */
export async function runRecovery(
  seed: number,
  time: VirtualTime,
  options: { only?: readonly number[]; verbose?: boolean },
) {
  const events = drawEvents(seed).filter((_, at) => options.only?.includes(at) ?? true);
  const lines: string[] = [];
  const violations: SimulationViolation[] = [];
  const note = (line: string) => void (options.verbose && lines.push(`${(time.nowMs / 1000).toFixed(3)} ${line}`));
  const scene = new Scene({ ...drawSite(seed, time), note });
  let [doing, isDone] = ["the start", false];
  async function play(): Promise<void> {
    try {
      await scene.createTopics();
      for (const event of events) {
        note(`-- ${(doing = describeEvent(event))}`);
        scene.random = new SeededRandom(event.seed);
        await runEvent(scene, event);
      }
    } catch (error) {
      const [invariant, text] =
        error instanceof Violation ? [error.invariant, error.message] : ["escaped-error", (error as Error).stack];
      violations.push({ invariant, message: `${doing}: ${text}` });
    }
    isDone = true;
  }
  time.after(0, () => void play(), SIMULATION);
  await time.run(RUN_MS, () => isDone);
  if (!isDone) violations.push({ invariant: "unavailable", message: `${doing} does not end` });
  const { acked, polled, reportedLosses, site } = scene;
  const faults = [...events, ...Array.from({ length: reportedLosses }, () => ({ kind: "reported-loss" }))];
  return { violations, faults, acked, polled, lines, traceHash: site.trace.hash, kinds: site.trace.kinds };
}

/** Even seeds have the default settings. The others have tiny segments, and some of them short intervals. */
function drawSite(seed: number, time: VirtualTime): Omit<Site, "note"> {
  const random = new SeededRandom(seed ^ 0x923f82a4);
  const brokers = random.pick([[1], [1], [1, 2, 3]]);
  const hasDefaults = seed % 2 === 0;
  const config = {
    "remote.log.storage.system.enable": "true",
    "moldau.remote.storage.url": "s3://simulated",
    "min.insync.replicas": String(Math.min(2, brokers.length)),
    // The client writes the transaction markers itself.
    "transaction.partition.verification.enable": "false",
    "moldau.disk.reserve.bytes": "4096",
    ...(!hasDefaults && { "log.cleaner.backoff.ms": "1000" }),
    "log.cleaner.dedupe.buffer.size": "12000",
    ...(random.chance(0.4) &&
      !hasDefaults && {
        "remote.log.manager.task.interval.ms": "250",
        "moldau.log.remote.upload.interval.ms": String(random.pick([-1, 500])),
        "moldau.remote.storage.sweep.interval.ms": "2000",
      }),
  };
  const sizes = {
    brokers,
    controllers: random.chance(0.15) ? [201, 202, 203] : [201],
    segmentsPerPage: random.pick([2, 3, 256]),
  };
  return { seed, time, config, hasDefaults, trace: new Trace(), store: new SimulatedStore(time, random), ...sizes };
}
