import { SeededRandom } from "@moldau/base";
import { KEYS } from "./functions";
import type {
  AggregateOperation,
  Operation,
  Scenario,
  ScenarioEvent,
  Step,
  Store,
  Suppression,
  Windows,
} from "./scenario";

const STATELESS = [
  ...(["filter", "filterNot", "map", "selectKey", "mapValues", "flatMap", "flatMapValues"] as const),
  ...(["peek", "split", "repartition", "processValues"] as const),
];
const AGGREGATIONS = ["count", "reduce", "aggregate"] as const;

export function generateScenario(seed: number): Scenario {
  return new Generator(new SeededRandom(Math.imul(seed, 0x9e3779b1))).scenario();
}

class Generator {
  readonly #steps: Step[] = [];
  readonly #streams: number[] = [];
  readonly #tables: number[] = [];
  /** With the larger unit, the input spans several segments of a window store. */
  readonly #unitMs: number;

  constructor(private readonly random: SeededRandom) {
    this.#unitMs = random.chance(0.2) ? 1000 : 1;
  }

  scenario(): Scenario {
    const storage = this.random.chance(0.1) ? "disk" : "memory";
    for (let count = 2 + this.random.below(5); count > 0; count--) this.random.pick(this.#choices)();
    // Java generates a name for the store of a foreign-key join that a later step reads. Moldau requires a name.
    const steps = this.#steps.map((step) =>
      step.op === "foreignKeyJoin" && !step.store && this.#steps.some(({ inputs }) => inputs.includes(step.id))
        ? { ...step, store: { caching: true, logging: true } }
        : step,
    );
    return { storage, steps, events: this.#events() };
  }

  /** A function that is listed twice is chosen twice as often. */
  readonly #choices = [
    ...Array<() => void>(4).fill(() => this.#addStream({ op: this.random.pick(STATELESS) }, this.#stream())),
    ...Array<() => void>(5).fill(() => this.#aggregate()),
    ...Array<() => void>(2).fill(() => this.#streamJoin()),
    ...Array<() => void>(2).fill(() => this.#tableJoin("tableJoin", ["inner", "left", "outer"])),
    ...Array<() => void>(2).fill(() => this.#tableJoin("foreignKeyJoin", ["inner", "left"])),
    ...Array<() => void>(2).fill(() => this.#streamTableJoin()),
    ...Array<() => void>(2).fill(() => this.#process()),
    ...Array<() => void>(2).fill(() => {
      const op = this.random.pick(["tableFilter", "tableFilterNot", "tableMapValues"] as const);
      this.#addTable({ op, store: this.#optionalStore() }, this.#table());
    }),
    () => {
      const first = this.#stream();
      this.#addStream({ op: "merge" }, first, this.#stream(first));
    },
    () => {
      const type = this.random.pick(["inner", "left"] as const);
      this.#addStream({ op: "globalJoin", type }, this.#stream(), this.#add({ op: "globalTable" }, []));
    },
    () => this.#addStream({ op: "toStream" }, this.#table()),
    () => this.#addTable({ op: "toTable", store: this.#tableStore() }, this.#stream()),
    () => {
      const kind = this.random.pick(AGGREGATIONS);
      this.#addTable({ op: "tableAggregate", kind, store: this.#tableStore() }, this.#table());
    },
    () => this.#addTable({ op: "suppress", suppress: this.#timeLimit() }, this.#table()),
  ];

  #aggregate(): void {
    const { random } = this;
    const kind = random.pick([...AGGREGATIONS, "cogroup"] as const);
    const inputs = [this.#stream()];
    if (kind === "cogroup" && random.chance(0.8)) inputs.push(this.#stream(inputs[0]));
    const operation: AggregateOperation = {
      op: "aggregate",
      kind,
      regroup: random.chance(0.3),
      store: this.#tableStore(),
    };
    if (random.chance(0.25)) return void this.#addTable(operation, ...inputs);
    const windows = this.#windows();
    const emitFinal = kind !== "cogroup" && random.chance(0.3);
    // Java loses a final result if a jump of stream time takes its window out of the retention.
    const retentionMs = emitFinal ? this.#ms(10_000, 10_000) : random.chance(0.2) ? this.#ms(60, 100) : undefined;
    const suppress = emitFinal || random.chance(0.6) ? undefined : random.chance(0.7) ? {} : this.#timeLimit();
    this.#addStream(
      { ...operation, windows, emitFinal, suppress, store: { ...this.#store(), retentionMs } },
      ...inputs,
    );
  }

  #windows(): Windows {
    const [sizeMs, graceMs] = [this.#ms(2, 20), this.#grace()];
    const type = this.random.pick(["tumbling", "hopping", "sliding", "session"] as const);
    if (type === "sliding" || type === "session") return { type, sizeMs, graceMs };
    const advanceMs = type === "tumbling" ? sizeMs : Math.ceil(sizeMs * (0.25 + 0.5 * this.random.next()));
    return { type: "time", sizeMs, advanceMs, graceMs };
  }

  #streamJoin(): void {
    const type = this.random.pick(["inner", "left", "outer"] as const);
    const beforeMs = this.#ms(0, 15);
    const afterMs = this.random.chance(0.6) ? beforeMs : this.#ms(0, 15);
    const left = this.#stream();
    const right = this.random.chance(0.05) ? left : this.#stream(left);
    this.#addStream({ op: "streamJoin", type, beforeMs, afterMs, graceMs: this.#grace() }, left, right);
  }

  #streamTableJoin(): void {
    const type = this.random.pick(["inner", "left"] as const);
    if (this.random.chance(0.7))
      return void this.#addStream({ op: "streamTableJoin", type }, this.#stream(), this.#table());
    const table = this.#addTable({ op: "table", store: { ...this.#store(), historyMs: this.#ms(16, 60) } });
    this.#addStream({ op: "streamTableJoin", type, graceMs: this.#grace() }, this.#stream(), table);
  }

  #tableJoin(op: "tableJoin" | "foreignKeyJoin", types: readonly ("inner" | "left" | "outer")[]): void {
    const left = this.#table();
    this.#addTable({ op, type: this.random.pick(types), store: this.#optionalStore() }, left, this.#table(left));
  }

  #process(): void {
    const { random } = this;
    const storeType = random.pick(["keyValue", "keyValue", "window", "duplicates", "session", "versioned"] as const);
    const type = random.pick(["streamTime", "wallClockTime"] as const);
    const punctuate = random.chance(0.6) ? { type, intervalMs: this.#ms(3, 30) } : undefined;
    const store = { ...this.#store(), retentionMs: this.#ms(10, 50) };
    this.#addStream({ op: "process", storeType, store, sizeMs: this.#ms(2, 10), punctuate }, this.#stream());
  }

  #timeLimit(): Suppression {
    return { timeLimitMs: this.#ms(0, 20), recordsMax: this.random.chance(0.3) ? 1 + this.random.below(3) : undefined };
  }

  #store(): Store {
    return { caching: this.random.chance(0.5), logging: this.random.chance(0.95) };
  }

  #tableStore(): Store {
    return { ...this.#store(), historyMs: this.random.chance(0.12) ? this.#ms(0, 40) : undefined };
  }

  #optionalStore(): Store | undefined {
    return this.random.chance(0.5) ? this.#tableStore() : undefined;
  }

  #grace(): number {
    return this.random.chance(0.3) ? 0 : this.#ms(1, 15);
  }

  #ms(min: number, max: number): number {
    return (min + this.random.below(max - min + 1)) * this.#unitMs;
  }

  #stream(except?: number): number {
    return this.#existing(this.#streams, except) ?? this.#addStream({ op: "stream" });
  }

  #table(except?: number): number {
    return this.#existing(this.#tables, except) ?? this.#addTable({ op: "table", store: this.#tableStore() });
  }

  /** Prefers the latest step, so that operators form chains. */
  #existing(ids: readonly number[], except: number | undefined): number | undefined {
    const candidates = ids.filter((id) => id !== except);
    if (this.random.chance(0.1)) return undefined;
    return this.random.chance(0.6) ? candidates.at(-1) : this.random.pick(candidates);
  }

  #addStream(operation: Operation, ...inputs: number[]): number {
    this.#streams.push(this.#add(operation, inputs));
    return this.#streams.at(-1)!;
  }

  #addTable(operation: Operation, ...inputs: number[]): number {
    this.#tables.push(this.#add(operation, inputs));
    return this.#tables.at(-1)!;
  }

  #add(operation: Operation, inputs: number[]): number {
    const id = this.#steps.length;
    this.#steps.push({ id, ...operation, inputs, named: this.random.chance(0.3) });
    return id;
  }

  #events(): ScenarioEvent[] {
    const { random } = this;
    const topics = this.#steps.filter((step) => step.inputs.length === 0).map((step) => `in-${step.id}`);
    const keys = KEYS.slice(0, 2 + random.below(3));
    // Java drops the headers of session results unless they pass through a cache. Moldau keeps them.
    const hasHeaders = !this.#steps.some((step) => step.op === "aggregate" && step.windows?.type === "session");
    // Sliding windows treat records near the epoch specially.
    let timeMs = random.chance(0.5) ? 0 : 1_700_000_000_000;
    return Array.from({ length: 20 + 5 * topics.length }, (_, index) => {
      if (random.chance(0.06)) return { advanceWallClockMs: this.#ms(0, 40) };
      timeMs += random.chance(0.05) ? this.#ms(15, 50) : this.#ms(0, 4);
      const delayMs = random.chance(0.7) ? 0 : this.#ms(1, random.pick([5, 15, 50]));
      return {
        topic: random.pick(topics),
        key: random.chance(0.06) ? null : random.pick(keys),
        // Repeated values matter to foreign-key joins, which compare hashes.
        value: random.chance(0.1) ? null : `v${random.chance(0.2) ? 0 : index}`,
        timestampMs: Math.max(0, timeMs - delayMs),
        header: hasHeaders ? `h${index}` : undefined,
      };
    });
  }
}
