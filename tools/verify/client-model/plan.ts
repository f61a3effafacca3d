// Draws the application and the events of one seed.
import { SeededRandom } from "@moldau/base";
import type { ConsumerOptions, EachOptions, ProducerOptions } from "@moldau/client";

const STYLES = ["each", "for await", "poll", "kafkajs"] as const;
const EVENTS = [
  "send",
  "send",
  "commit",
  "abort",
  "kill writer",
  "add member",
  "stop member",
  "kill member",
  "retention",
  "retention while stopped",
  "retention while killed",
  "restart broker",
  "restart coordinator",
] as const;

export interface PlannedEvent {
  readonly kind: (typeof EVENTS)[number] | "upgrade";
  /** The time until the next event. */
  readonly pauseMs: number;
  readonly pick: number;
}

export interface Plan {
  readonly seed: number;
  readonly partitions: number;
  readonly style: (typeof STYLES)[number];
  /** Whether the group has committed offsets before it first runs. */
  readonly hasOffsets: boolean;
  readonly handlerMs: number;
  /** These three are empty in the odd seeds. */
  readonly consumer: Partial<ConsumerOptions>;
  readonly each: EachOptions;
  readonly producer: Partial<ProducerOptions>;
  readonly events: readonly PlannedEvent[];
}

export function drawPlan(seed: number): Plan {
  const random = new SeededRandom(seed);
  const style = random.pick(STYLES);
  const plan = {
    seed,
    partitions: 1 + random.below(3),
    style,
    // In the API of kafkajs, a new group starts at the end.
    hasOffsets: style === "kafkajs" || random.chance(0.5),
    handlerMs: random.pick([0, 0, 30]),
    events: Array.from({ length: 4 + random.below(8) }, () => ({
      kind: random.pick(EVENTS),
      pauseMs: random.pick([0, 50, 1_000, 8_000]),
      pick: random.below(1_000),
    })),
  };
  if (seed % 2 === 1) return { ...plan, consumer: {}, each: {}, producer: {} };
  const membership = random.pick<Partial<ConsumerOptions>>([
    { groupProtocol: "consumer" },
    { assignor: "cooperative-sticky" },
    { sessionTimeoutMs: 10_000 },
  ]);
  return {
    ...plan,
    consumer: {
      ...membership,
      isolation: random.pick(["read_committed", "read_uncommitted"] as const),
      fetchBytesMax: random.pick([1, 1 << 20]),
    },
    each: { concurrency: 1 + random.below(4), orderBy: random.pick(["partition", "key"] as const) },
    producer: { compression: random.pick(["none", "gzip"] as const), batchBytesMax: random.pick([100, 100_000]) },
  };
}

/** The members of the last release are replaced halfway. Retention comes only then, because that release reports no gaps. */
export function drawUpgrade(seed: number): Plan {
  const plan = drawPlan(seed);
  const half = Math.floor(plan.events.length / 2);
  const before = plan.events.slice(0, half).filter(({ kind }) => !kind.startsWith("retention"));
  return { ...plan, events: [...before, { kind: "upgrade", pauseMs: 0, pick: 0 }, ...plan.events.slice(half)] };
}
