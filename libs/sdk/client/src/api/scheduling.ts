// Public types for jobs that are sent on a schedule.
import type { ClientOptions } from "./common";
import type { RecordPlace, RecordToSend } from "./records";

/** `key`, `value` and `headers` are those of each job. */
export interface ScheduleOptions extends ClientOptions, Partial<Pick<RecordToSend, "key" | "value" | "headers">> {
  /** The queue's topic, which must exist. */
  topic: string;
  /** Identifies the schedule within its topic. The latest declaration of a name applies to all instances. */
  name: string;
  /** Five fields from the minute to the day of the week, or six with the second first. */
  cron: string;
  /** The scheduler whose syntax `cron` has. Default: "croner", with a warning for an expression that looks like another one's. */
  dialect?: CronDialect | undefined;
  /** An IANA name, such as "Europe/Prague". Default: "UTC". */
  timeZone?: string | undefined;
  /** Which occurrences become jobs if they are more than a minute late. Default: "latest". */
  missed?: "latest" | "all" | "none" | undefined;
  /** Receives omitted occurrences, and failures that are retried. By default, they are process warnings. */
  onWarning?: ((message: string) => void) | undefined;
  /** Closes the schedule. */
  signal?: AbortSignal | undefined;
}

export type CronDialect = "croner" | "crontab" | "spring" | "quartz" | "eventbridge";

export interface Schedule extends AsyncDisposable {
  /** Stops this instance. The schedule continues in the other instances. */
  close(): Promise<void>;
}

/** An occurrence that has become a job. */
export interface ScheduledJob extends RecordPlace {
  name: string;
  /** The time of the occurrence, in ms since the epoch. */
  timeMs: number;
}
