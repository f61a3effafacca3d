import type { ProducerOptions, QueueScheduleOptions, Schedule, ScheduleOptions } from "../api";
import { readOptions } from "../options";
import { warnOnce } from "../warn-once";
import type { Instance } from "./local-schedule";
import { readDeclaration, readTopic, SCHEDULE_OPTIONS } from "./read-schedule-options";
import { Scheduler } from "./scheduler";
import type { Declaration } from "./stored-schedule";

/**
 * Declares a schedule, and sends a job for each of its occurrences until it is closed. Any number of instances may declare the same
 * schedule, and each occurrence still becomes one job. It resolves when the declaration is stored.
 */
export function startSchedule(options: QueueScheduleOptions): Promise<Schedule>;
export function startSchedule(options: ScheduleOptions): Promise<Schedule>;
export async function startSchedule(options: ScheduleOptions | QueueScheduleOptions): Promise<Schedule> {
  const topic = readTopic(options)!;
  const declaration = readDeclaration(options, topic);
  const client = readOptions<ProducerOptions>("startSchedule", options, SCHEDULE_OPTIONS);
  const { name, signal, onWarning } = options;
  const instance = new RunningInstance({ topic, name, declaration, signal, onWarning });
  return instance.start(Scheduler.of(client, options));
}

/** A class instead of closures, because a process may have thousands of instances. */
class RunningInstance implements Instance {
  readonly topic: string;
  readonly name: string;
  readonly declaration: Declaration;
  readonly onWarning: ScheduleOptions["onWarning"];
  private readonly signal: AbortSignal | undefined;
  private scheduler!: Scheduler;
  private closed: Promise<void> | undefined;

  constructor(
    options: Pick<ScheduleOptions, "topic" | "name" | "signal" | "onWarning"> & { declaration: Declaration },
  ) {
    this.topic = options.topic;
    this.name = options.name;
    this.declaration = options.declaration;
    this.onWarning = options.onWarning;
    this.signal = options.signal;
  }

  async start(scheduler: Scheduler): Promise<Schedule> {
    this.scheduler = scheduler;
    try {
      await scheduler.join(this);
    } catch (error) {
      await this.close();
      throw error;
    }
    if (this.signal?.aborted) await this.close();
    else this.signal?.addEventListener("abort", this);
    const close = this.close.bind(this);
    return { topic: this.topic, name: this.name, close, [Symbol.asyncDispose]: close };
  }

  close(): Promise<void> {
    this.signal?.removeEventListener("abort", this);
    return (this.closed ??= this.scheduler.leave(this));
  }

  /** Called by the signal. */
  handleEvent(): void {
    void this.close();
  }

  warn(what: string): void {
    report(this.onWarning, `schedule ${this.name} of ${this.topic}: ${what}`);
  }

  onRemoved(): void {
    this.warn("the schedule was removed, so this instance is closed");
    void this.close();
  }
}

function report(onWarning: ScheduleOptions["onWarning"], message: string): void {
  if (onWarning === undefined) return process.emitWarning(message, "MoldauWarning");
  // A failing callback must not end the schedule.
  void (async () => onWarning(message))().catch((error: unknown) =>
    warnOnce(`the option onWarning threw ${String(error)}`),
  );
}
