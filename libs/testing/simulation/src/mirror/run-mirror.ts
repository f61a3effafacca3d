import { replaceClientModules } from "../network/virtual-socket";
import type { VirtualTime } from "../time/virtual-time";
import { drawMirrorPlan } from "./mirror-plan";
import { Procedures } from "./procedures";
import { Stage } from "./stage";

const RUN_MS = 900_000;

/** The model test of mirroring: an operator moves applications between clusters, and no acknowledged write may be lost. */
export async function runMirror(
  seed: number,
  time: VirtualTime,
  options: { only?: readonly number[]; verbose?: boolean },
) {
  const plan = drawMirrorPlan(seed);
  const events = plan.events.filter((_, at) => options.only?.includes(at) ?? true);
  const stage = new Stage({ ...plan, events }, time, options.verbose === true);
  const { sites, violations, trace, lines } = stage;
  const procedures = new Procedures(stage);
  const restore = replaceClientModules(time, stage.random, (socket) => stage.connect(socket));
  let isDone = false;
  try {
    stage.note(JSON.stringify({ ...plan, events: undefined }));
    for (const node of sites.flatMap(({ nodes }) => nodes)) node.start();
    stage.background(async () => {
      await stage.until("the start", () => sites.every(({ isReady }) => isReady));
      await procedures.run();
      isDone = true;
    });
    await time.run(RUN_MS, () => isDone || violations.length > 0);
  } finally {
    restore();
  }
  if (!isDone && violations.length === 0) stage.violation("unfinished", "the procedure does not end");
  const faults = stage.counted.map((kind) => ({ kind }));
  const acked = stage.writes.filter(({ ack }) => ack).length;
  return {
    violations,
    faults,
    acked,
    polled: procedures.checks.polled,
    lines,
    traceHash: trace.hash,
    kinds: trace.kinds,
  };
}
