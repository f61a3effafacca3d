// Runs workloads on three sites. One stays on the release, and the other two alternate between the release and the candidate.
import { cpSync, mkdtempSync, rmSync } from "node:fs";
import { join } from "node:path";
import type { Comparison } from "../comparison";
import type { Tree } from "../releases";
import { Databases } from "./databases";
import { BEFORE_UPGRADE, Lockstep } from "./lockstep";
import { type Installation, PASSWORD, Site } from "./site";

export interface Run {
  readonly release: Tree;
  readonly candidate: Tree;
  readonly seed: number;
  readonly isBrief: boolean;
  readonly patienceMs: number;
  readonly scratch: string;
}

export interface Context extends Run {
  readonly lockstep: Lockstep<Site>;
  readonly databases: Databases;
  readonly rounds: number;
}

export interface Workload {
  /** For each user, the arguments of `moldau acl add` for the least permissions that the release's manual grants. */
  readonly grants: Readonly<Record<string, readonly string[]>>;
  /** Draws the inputs. The sites run when this is called, and restart between the rounds. */
  begin(context: Context): Promise<Rounds>;
}

export interface Rounds {
  run(round: number): Promise<void>;
  close?(): Promise<void>;
}

function historiesOf({ release, candidate }: Run): Installation[][] {
  const released = (state: string) => ({ tree: release, state });
  return [
    [released("on the release"), released("on the release"), released("on the release")],
    [released(BEFORE_UPGRADE), { tree: candidate, state: "after the upgrade" }, released("after the rollback")],
    [
      { tree: candidate, state: "new on the candidate" },
      released("new, after the rollback"),
      { tree: candidate, state: "new, after the second upgrade" },
    ],
  ];
}

export async function runHistories<Kind extends string>(
  run: Run,
  workloads: ReadonlyMap<Kind, Workload>,
): Promise<Map<Kind, Comparison>> {
  const folder = mkdtempSync(join(run.scratch, "sites-"));
  const histories = historiesOf(run);
  const sites = await Promise.all(histories.map((_, index) => Site.create(join(folder, `${index}`))));
  const [reference, ...others] = sites as [Site, ...Site[]];
  const databases = new Databases(run.release);
  const rounds = run.isBrief ? 2 : 3;
  const contexts = [...workloads].map(([kind, workload]) => {
    return { ...run, kind, workload, databases, rounds, lockstep: new Lockstep(reference, others, run.patienceMs) };
  });
  const begun = new Map<Kind, Rounds>();
  const failed = new Set<Kind>();
  try {
    // The sites start from copies of one cluster, so that users and permissions are created once.
    await createCluster(
      reference,
      histories[0]![0]!,
      [...workloads.values()].flatMap((each) => Object.entries(each.grants)),
    );
    for (const { data } of others) cpSync(reference.data, data, { recursive: true });
    for (let round = 0; round < rounds; round++) {
      console.log(`  round ${round + 1} of ${rounds}: ${[...workloads.keys()].join(", ")}`);
      await Promise.all(sites.map((site) => site.stop()));
      await Promise.all(sites.map((site, index) => site.start(histories[index]![round]!)));
      const runRound = async (context: (typeof contexts)[number]) => {
        const { kind, workload, lockstep } = context;
        try {
          if (round === 0) begun.set(kind, await workload.begin(context));
          await begun.get(kind)!.run(round);
        } catch (error) {
          failed.add(kind);
          lockstep.breaks.push(`round ${round + 1} could not run: ${(error as Error).stack}`);
        }
      };
      await Promise.all(contexts.filter(({ kind }) => !failed.has(kind)).map(runRound));
    }
  } finally {
    for (const each of begun.values()) await each.close?.();
    await Promise.all(sites.map((site) => site.close()));
    await databases.close();
    rmSync(folder, { recursive: true, force: true });
  }
  return new Map(contexts.map(({ kind, lockstep }) => [kind, lockstep]));
}

async function createCluster(
  site: Site,
  release: Installation,
  users: readonly [string, readonly string[]][],
): Promise<void> {
  await site.start(release);
  for (const [user, grants] of users) {
    await site.succeed("admin", ["user", "create", user, "--password-file", "-"], PASSWORD);
    for (const grant of grants) await site.succeed("admin", ["acl", "add", "--user", user, ...grant.split(" ")]);
  }
  await site.stop();
}
