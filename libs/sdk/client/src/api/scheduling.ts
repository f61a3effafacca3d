// Public types for jobs that are sent on a schedule.
import type { ClientOptions } from "./common";
import type { RecordPlace, RecordToSend } from "./records";
import type { Queue } from "./share-admin";

/** `key`, `value` and `headers` are those of each job. */
export interface ScheduleOptions extends ClientOptions, Partial<Pick<RecordToSend, "key" | "value" | "headers">> {
  /** The queue's topic, which must exist. */
  topic: string;
  /** Identifies the schedule within its topic. Of the running instances, the one that started last decides its options. */
  name: string;
  /** Five fields from the minute to the day of the week, or six with the second first. */
  cron: string;
  /** The scheduler whose syntax `cron` has. Without it, the syntax is croner's, and an expression that schedulers read differently is rejected. */
  dialect?: CronDialect | undefined;
  /** An IANA name, such as "Europe/Prague". Default: "UTC". */
  timeZone?: string | undefined;
  /** Which occurrences become jobs if they are more than a minute late. Default: "latest". */
  missed?: "latest" | "all" | "none" | undefined;
  /** Whose clock decides when an occurrence is due. "local" is for tests that set the time. Default: "cluster". */
  clock?: "cluster" | "local" | undefined;
  /** Receives omitted occurrences, and failures that are retried. By default, they are process warnings. */
  onWarning?: ((message: string) => void) | undefined;
  /** Closes the schedule. */
  signal?: AbortSignal | undefined;
}

/** Has the result of `createQueue` instead of `topic`, either as `queue` or spread into the options. */
export type QueueScheduleOptions = Omit<ScheduleOptions, "topic"> & (Queue | { queue: Queue });

export type CronDialect = "croner" | "crontab" | "spring" | "quartz" | "eventbridge";

/** Identifies a schedule. The results of `startSchedule` and `listSchedules` have these fields. */
export interface ScheduleName {
  topic: string;
  name: string;
}

export interface Schedule extends Readonly<ScheduleName>, AsyncDisposable {
  /** Stops this instance. The schedule continues in the other instances. */
  close(): Promise<void>;
}

/** An occurrence that has become a job. */
export interface ScheduledJob extends RecordPlace {
  name: string;
  /** The time of the occurrence, in ms since the epoch. */
  timeMs: number;
}

/** Times are in ms since the epoch. */
export interface ScheduleDescription extends ScheduleName {
  /** The expression in the dialect "croner", except that it can have a day such as `L-2`. */
  cron: string;
  timeZone: string;
  missed: NonNullable<ScheduleOptions["missed"]>;
  key: Uint8Array | null;
  value: Uint8Array | null;
  headers: { name: string; value: Uint8Array | null }[];
  /**
   * A schedule is overdue if its next run is more than a minute late, usually because no running instance declares it. It is
   * orphaned if its topic has been deleted.
   */
  state: "active" | "paused" | "overdue" | "ended" | "orphaned";
  /** The occurrence of the last job, or the time at which it was triggered. */
  lastRunMs: number | null;
  /** Null if the schedule is paused or has ended. */
  nextRunMs: number | null;
}

/** The calls for one schedule reject with RESOURCE_NOT_FOUND if it does not exist. */
export interface ScheduleAdmin {
  /** Lists the schedules of a topic or queue, by default of all topics whose schedules the client may read. */
  listSchedules(of?: string | Queue): Promise<ScheduleDescription[]>;
  /** Stops the jobs of a schedule in all instances, including those that start later. */
  pauseSchedule(schedule: ScheduleName): Promise<void>;
  /** Continues with the next occurrence. Occurrences during the pause get no job. */
  resumeSchedule(schedule: ScheduleName): Promise<void>;
  /** Sends an additional job now, also if the schedule is paused or has no running instance. */
  triggerSchedule(schedule: ScheduleName): Promise<ScheduledJob>;
  /** Deletes a schedule, and closes its running instances. The next `startSchedule` creates it again. */
  removeSchedule(schedule: ScheduleName): Promise<void>;
}
