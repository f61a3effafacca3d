import { SeededRandom } from "@moldau/base";

export const RECOVERY_PROFILE = "recovery";

const PROCEDURES = [
  "upload",
  "offload",
  "offload",
  "restart",
  "crash",
  "repair",
  "restore",
  "restore",
  "disaster",
  "older-disks",
  "older-brokers",
  "snapshot",
  "second-cluster",
  "failing-store",
  "undelete",
  "last-commit",
] as const;
const OBJECTS = ["log", "log", "index", "index", "page", "manifest", "manifest", "manifest", "owner", "state"] as const;

export type Procedure = (typeof PROCEDURES)[number];

export interface Damage {
  readonly object: (typeof OBJECTS)[number];
  readonly harm: "lost" | "corrupt" | "truncated" | "outdated" | "archived";
}

/** Clients write, objects are damaged, and an operator follows a procedure. Its own seed keeps it the same in a shorter run. */
export interface RecoveryEvent {
  readonly kind: Procedure;
  readonly damages: readonly Damage[];
  readonly seed: number;
}

export function drawEvents(seed: number): RecoveryEvent[] {
  const random = new SeededRandom(seed ^ 0x59f111f1);
  return Array.from({ length: 3 + random.below(4) }, () => {
    const kind = random.pick(PROCEDURES);
    const objects = [...new Set(Array.from({ length: random.pick([0, 1, 1, 2, 3]) }, () => random.pick(OBJECTS)))];
    const damages = objectsFor(kind, objects).map((object): Damage => {
      const special = object === "manifest" || object === "owner" ? "outdated" : "archived";
      return { object, harm: random.pick(["lost", "corrupt", "truncated", special] as const) };
    });
    return { kind, damages, seed: random.below(2 ** 31) };
  });
}

function objectsFor(kind: Procedure, objects: readonly Damage["object"][]): Damage["object"][] {
  if (kind === "failing-store" || kind === "snapshot" || kind === "last-commit") return [];
  const mayLoseRecords = ["upload", "offload", "repair", "restore"].includes(kind);
  return objects
    .filter((object) => object !== "log" || mayLoseRecords)
    .filter((object, _, all) => object !== "index" || !all.includes("log"));
}

export function describeEvent({ kind, damages }: RecoveryEvent): string {
  return [kind, ...damages.map(({ object, harm }) => `${object} ${harm}`)].join(", ");
}
