import type { EventPayloads, InstrumentationEvent, Logger, Untyped } from "./api";
import { ensure } from "./arguments";
import { asError } from "./translate-error";

export type ClientKind = "Producer" | "Consumer" | "Admin";
type Key = keyof EventPayloads;
type Listener = (event: InstrumentationEvent<Untyped>) => unknown;

const COMMON_KEYS: Key[] = ["CONNECT", "DISCONNECT", "REQUEST", "REQUEST_TIMEOUT", "REQUEST_QUEUE_SIZE"];
const CONSUMER_KEYS: Key[] = [
  "HEARTBEAT",
  "COMMIT_OFFSETS",
  "GROUP_JOIN",
  "FETCH",
  "FETCH_START",
  "START_BATCH_PROCESS",
  "END_BATCH_PROCESS",
  "STOP",
  "CRASH",
  "REBALANCING",
  "RECEIVED_UNSUBSCRIBED_TOPICS",
];

let nextId = 0;

/** The events of one client. A listener's failure is logged, and does not disturb the client. */
export class Instrumentation {
  readonly names: Partial<Record<Key, string>> = {};
  private readonly keys: Key[];
  private readonly prefix: string;
  private readonly listeners = new Map<Key, readonly { listener: Listener }[]>();

  constructor(
    kind: ClientKind,
    private readonly logger: Logger,
  ) {
    this.prefix = kind.toLowerCase();
    this.keys = kind === "Consumer" ? [...CONSUMER_KEYS, ...COMMON_KEYS] : COMMON_KEYS;
    for (const key of this.keys) {
      this.names[key] = `${this.prefix}.${key.startsWith("REQUEST") ? "network." : ""}${key.toLowerCase()}`;
    }
  }

  on(name: unknown, listener: Listener): () => void {
    const key = this.keys.find((each) => this.names[each] === name);
    ensure(key, `Event name should be one of ${this.keys.map((each) => `${this.prefix}.events.${each}`).join(", ")}`);
    const entry = { listener };
    this.listeners.set(key, [...(this.listeners.get(key) ?? []), entry]);
    return () => {
      const others = this.listeners.get(key)!.filter((each) => each !== entry);
      this.listeners.set(key, others);
    };
  }

  isObserved(key: Key): boolean {
    return Boolean(this.listeners.get(key)?.length);
  }

  emit<K extends Key>(key: K, payload?: EventPayloads[K]): void {
    const listeners = this.listeners.get(key);
    if (listeners === undefined) return;
    // kafkajs declares the id as a string, but delivers a number.
    const event = { id: nextId++ as Untyped, type: this.names[key]!, timestamp: Date.now(), payload };
    for (const { listener } of listeners) void this.call(listener, event);
  }

  private async call(listener: Listener, event: InstrumentationEvent<unknown>): Promise<void> {
    try {
      await listener(event);
    } catch (thrown) {
      const { message, stack } = asError(thrown);
      this.logger.error(`An event listener failed: ${message}`, { eventName: event.type, stack });
    }
  }
}
