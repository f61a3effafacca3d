// Lets all schedules of a process that have the same client options share their connections.
import { randomUUID } from "node:crypto";
import type { ProducerOptions, ScheduleOptions } from "../api";
import { Cluster } from "../cluster";
import type { Instance } from "./local-schedule";
import { type ClockSource, ScheduleClock } from "./schedule-clock";
import { type Shared, TopicScheduler } from "./topic-scheduler";
import { producerOptionsOf } from "./transact";
import { TransactionSlots } from "./transaction-slots";

/** A scheduler's timers keep it alive. The references are weak so that a simulation, which discards timers, leaves nothing behind. */
const schedulers = new Set<WeakRef<Scheduler>>();

export class Scheduler {
  private readonly reference = new WeakRef(this);
  private readonly shared: Shared;
  private readonly topics = new Map<string, TopicScheduler>();
  /** The number of instances, which are the calls of `startSchedule`. An instance counts until its last transaction has ended. */
  private members = 0;

  private constructor(
    private readonly identity: readonly unknown[],
    client: ProducerOptions,
    clock: ClockSource,
  ) {
    this.shared = {
      cluster: new Cluster(client),
      producerOptions: producerOptionsOf(client),
      clock: new ScheduleClock(clock),
      writer: randomUUID(),
      transactions: new TransactionSlots(),
    };
    schedulers.add(this.reference);
  }

  /**
   * Returns the scheduler for these client options, and creates it if there is none. `client` is the result of
   * `readOptions`, which copies functions, so the callbacks are compared in the program's own options, `given`.
   */
  static of(client: ProducerOptions, given: Omit<ScheduleOptions, "topic">): Scheduler {
    const { clientId, timeoutMs, tls, sasl } = client;
    const clock = given.clock ?? "cluster";
    // Schedules share a scheduler if all parts of `identity` are the same: the settings by value, and the functions by reference.
    const settings = JSON.stringify([producerOptionsOf(client), clientId, timeoutMs, tls, sasl, clock]);
    // A method `token` may return other credentials for each object.
    const identity = [settings, given.onEvent, given.traceparent, sasl?.mechanism === "OAUTHBEARER" && given.sasl];
    for (const reference of schedulers) {
      const scheduler = reference.deref();
      if (scheduler === undefined) schedulers.delete(reference);
      else if (scheduler.identity.every((part, index) => part === identity[index])) return scheduler;
    }
    return new Scheduler(identity, client, clock);
  }

  /** Resolves when the declaration is stored. `leave` must follow, also after a rejection. */
  join(instance: Instance): Promise<void> {
    const { topic } = instance;
    const scheduler = this.topics.get(topic) ?? new TopicScheduler(this.shared, topic);
    this.topics.set(topic, scheduler);
    this.members++;
    return scheduler.start(instance);
  }

  async leave(instance: Instance): Promise<void> {
    const scheduler = this.topics.get(instance.topic)!;
    const stopped = scheduler.stop(instance);
    if (scheduler.isUnused) this.topics.delete(instance.topic);
    await stopped;
    if (--this.members > 0) return;
    schedulers.delete(this.reference);
    await this.shared.cluster.close();
  }
}
