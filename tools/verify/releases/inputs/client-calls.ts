// The programs of a release's model test of `moldau/kafkajs`, with each library against each cluster.
import { inspect } from "node:util";
import { bundleOf, type LocalCluster, Program, startLocalCluster } from "../../../support/cluster";
import type { Library } from "../../kafkajs/libraries";
import type * as Generator from "../../kafkajs/random-program";
import type * as Runner from "../../kafkajs/run-program";
import type { Comparison } from "../comparison";
import { load, loadTools } from "../load";
import type { Tree } from "../releases";
import type { Run } from "./histories";
import { Lockstep } from "./lockstep";
import { QUICK_CLUSTER } from "./site";
import { Sender, UNTYPED_MESSAGES } from "./untyped-messages";

const PROGRAMS_PER_SEED = 3;

function startCluster({ directory }: Tree): Promise<LocalCluster> {
  return startLocalCluster({
    args: ["--no-registry", "--no-rest", "--no-sql", "--no-connect"],
    config: QUICK_CLUSTER,
    launch: (args) => Program.node([bundleOf("standalone", directory), ...args]),
  });
}

/** A later release may accept such a value, which would shift all later offsets. `UNTYPED_MESSAGES` compares them one by one. */
function withoutUntypedValues(program: Generator.Program): Generator.Program {
  const isTyped = ({ messages }: Generator.ConcurrentSend) =>
    messages.every(({ value }) => value === null || typeof value === "string" || Buffer.isBuffer(value));
  const steps = program.steps.map((step) =>
    step.kind === "concurrent" ? { ...step, sends: step.sends.filter(isTyped) } : step,
  );
  return { ...program, steps };
}

export async function compareClientCalls({ release, candidate, seed, isBrief, patienceMs }: Run): Promise<Comparison> {
  const files = ["kafkajs/random-program", "kafkajs/run-program"];
  const { randomProgram, runProgram } = loadTools<typeof Generator & typeof Runner>(release, files);
  const libraryOf = (tree: Tree) => load<Library>(tree, 'export * from "@moldau/kafkajs";');
  const libraries = { released: libraryOf(release), current: libraryOf(candidate) };
  const [released, current] = await Promise.all([startCluster(release), startCluster(candidate)]);
  const lockstep = new Lockstep(
    { state: "on the release", library: libraries.released, cluster: released },
    [
      { state: "after the upgrade", library: libraries.current, cluster: current },
      { state: "with the release's library", library: libraries.released, cluster: current },
      { state: "with the release's cluster", library: libraries.current, cluster: released },
    ],
    patienceMs,
  );
  const senders = new Map(lockstep.sides.map((side) => [side, new Sender(side.library, side.cluster.bootstrap)]));
  try {
    await lockstep.prepare((side) => senders.get(side)!.open());
    for (const message of UNTYPED_MESSAGES)
      await lockstep.step(`send ${inspect(message)}`, (side) => senders.get(side)!.send(message));
    for (let index = 0; index < (isBrief ? 1 : PROGRAMS_PER_SEED); index++) {
      const number = seed * PROGRAMS_PER_SEED + index;
      await lockstep.step(`program ${number}`, async ({ library, cluster }) => {
        const program = withoutUntypedValues(randomProgram(number));
        const trace = await runProgram(library, cluster.bootstrap, program);
        return Object.fromEntries(program.steps.map(({ kind }, at) => [`${at + 1} ${kind}`, trace[at]]));
      });
    }
  } finally {
    await lockstep.prepare((side) => senders.get(side)!.close());
    await Promise.all([released.stop(), current.stop()]);
  }
  return lockstep;
}
