// Generates the events of one seed. A plan stays valid if any of its events is removed.
import { SeededRandom } from "@moldau/base";

/** `anonymous` has no group and does not say so, like a consumer of another library that assigns its partitions. */
export interface ReaderPlan {
  readonly library: "kafkajs" | "moldau" | "anonymous";
  readonly clientId: string;
  readonly groupId?: string | undefined;
  readonly fromBeginning: boolean;
}

export const LOOKS = ["console lag", "console record", "group describe", "inspecting consumer"] as const;

export type Event =
  | { kind: "produce"; library: "kafkajs" | "moldau"; isCompressed: boolean; sampled: boolean[] }
  | ({ kind: "start"; reader: number } & ReaderPlan)
  | { kind: "stop"; reader: number }
  | { kind: "look"; at: (typeof LOOKS)[number] }
  /** Another service begins to sample all of its records. */
  | { kind: "flood"; clientIds: number; topics: number };

export interface Plan {
  readonly partitions: number;
  readonly events: readonly Event[];
}

const STEPS = 12;

export function planOf(seed: number): Plan {
  const random = new SeededRandom(seed);
  const produce = (): Event => {
    const ratio = random.pick([1, 1, 0.5, 0.2]);
    const sampled = Array.from({ length: 1 + random.below(6) }, () => random.chance(ratio));
    return { kind: "produce", library: random.pick(["kafkajs", "moldau"]), isCompressed: random.chance(0.5), sampled };
  };
  const start = (reader: number): Event => {
    const library = random.pick(["kafkajs", "kafkajs", "moldau", "anonymous"] as const);
    const hasGroup = library === "kafkajs" || (library === "moldau" && random.chance(0.6));
    const clientId = random.chance(0.65) ? "rdkafka" : `app-${reader}`;
    const groupId = hasGroup ? `group-${reader}` : undefined;
    return { kind: "start", reader, library, clientId, groupId, fromBeginning: !hasGroup || random.chance(0.6) };
  };
  const events = [produce()];
  const floodAt = random.chance(0.4) ? random.below(STEPS / 2) : -1;
  for (let step = 0, readers = 0; step < STEPS; step++) {
    if (step === floodAt) events.push({ kind: "flood", clientIds: random.pick([1, 20]), topics: random.pick([1, 5]) });
    const kind = random.pick(["produce", "produce", "start", "start", "look", "stop"]);
    if (kind === "start") events.push(start(readers++));
    else if (kind === "look") events.push({ kind, at: random.pick(LOOKS) });
    else if (kind === "stop" && readers > 0) events.push({ kind, reader: random.below(readers) });
    else events.push(produce());
  }
  return { partitions: random.pick([1, 3]), events };
}
