// Damages the files of stopped processes in the ways that the simulation does.
import { cpSync, mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { nodeDisk } from "@moldau/disk";
import { delay } from "../cluster/machine";
import type { Node } from "../cluster/nodes";
import type { FaultEnvironment, Heal } from "./fault-environment";

const partial = ["lost-start", "lost-end", "missing-segment", "corrupt-byte"] as const;
/** The clients write for this long after a disk was copied. */
const outdatedByMs = 1_000;
/** The time in which the damaged brokers could be elected. */
const intactLateByMs = 5_000;

/** Kills all brokers and controllers while their replicas are in sync, and damages the logs of `nodes`. */
export async function damageLogs(
  env: FaultEnvironment,
  nodes: readonly Node[],
  inSync: () => Promise<boolean>,
): Promise<Heal> {
  const { cluster, random } = env;
  const storing = cluster.nodes.filter(({ role }) => role === "broker" || role === "controller");
  // A log can lose its end without a sign, and an election tolerates that for all of its witnesses but one.
  let concealable = witnessesOf(nodes[0]!) - 1;
  const kinds = nodes.map(({ role }) => {
    if (role !== "broker") return "logs";
    return random.chance(0.5) && concealable-- > 0 ? "logs" : random.pick(["new-disk", "outdated-disk"]);
  });
  const copies = mkdtempSync(join(tmpdir(), "moldau-chaos-copies-"));
  try {
    await cluster.becomeReady(60_000);
    for (const node of nodes.filter((_, at) => kinds[at] === "outdated-disk"))
      await copyDisk(node, join(copies, node.name));
    await delay(outdatedByMs);
    if (!(await inSync())) {
      env.say("fault skipped: a replica is not in sync, so that damage could destroy the last copy of a record");
      return () => Promise.resolve();
    }
    await Promise.all(storing.map((node) => node.kill()));
    for (const [at, node] of nodes.entries()) {
      env.say(`${node.name}: ${kinds[at] === "logs" ? await damageEachLog(env, node) : kinds[at]}`);
      if (kinds[at] !== "logs") rmSync(dataOf(node), { recursive: true });
      if (kinds[at] === "outdated-disk") cpSync(join(copies, node.name), dataOf(node), { recursive: true });
    }
  } finally {
    rmSync(copies, { recursive: true });
  }
  return async () => {
    for (const node of storing) if (node.role === "controller" || nodes.includes(node)) node.start();
    await delay(intactLateByMs);
    for (const node of storing) node.start();
  };
}

/** How many replicas that have kept their writes end the wait for the others. */
export function witnessesOf({ plan }: Node): number {
  return Number(plan.config.get("moldau.election.witnesses") ?? Infinity);
}

export function dataOf({ role, plan }: Node): string {
  return plan.config.get(role === "broker" ? "log.dirs" : "metadata.log.dir")!;
}

async function copyDisk(node: Node, target: string): Promise<void> {
  node.pause();
  // Its last calls to the file system end.
  await delay(100);
  cpSync(dataOf(node), target, { recursive: true, filter: (path) => !path.includes(".lock") });
  node.resume();
}

/** Returns what it has done. */
async function damageEachLog({ random }: FaultEnvironment, node: Node): Promise<string> {
  // The simulation loads all roles, which the other faults do not need.
  const { damageDirectory } = await import("@moldau/simulation");
  // In a dynamic quorum, a voter without its directory would have to be added again.
  const damages = node.role === "broker" ? ([...partial, "removed-directory", "emptied-directory"] as const) : partial;
  const done: string[] = [];
  for (const name of readdirSync(dataOf(node)).filter((each) => /^[^.].*-\d+$/.test(each))) {
    const damage = random.pick(damages);
    await damageDirectory(nodeDisk, join(dataOf(node), name), damage, { random });
    done.push(`${damage} of ${name}`);
  }
  return done.join(", ");
}
