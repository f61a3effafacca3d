// One commit of all tasks that have done work: drain → flush the caches → results → held state → offsets → transaction → local stores.
//
// "Drain" waits for asynchronous steps. "Held state" are the records that at-least-once sends only after the results have been
// acknowledged; see `tasks/output.ts`.
import { setImmediate as nextIteration } from "node:timers/promises";
import { assert, hasCode, KafkaError } from "@moldau/base";
import { type Admin, type GroupMember, KafkaClientError } from "@moldau/client";
import { asError, isTransient, StreamsRuntimeError } from "../errors";
import type { ActiveTask } from "../tasks/active-task";
import type { LocalTask } from "../tasks/local-task";
import type { Output } from "../tasks/output";
import { SLICE_MS } from "./scheduling";

/** An error together with the task that has caused it. */
export class TaskError extends Error {
  constructor(
    readonly task: LocalTask,
    override readonly cause: Error,
  ) {
    super(cause.message);
  }
}

type Offsets = ReturnType<ActiveTask["positions"]>;

export interface CommitServices {
  readonly output: Output;
  readonly member: GroupMember;
  readonly admin: Admin;
  readonly beforeCommit?: (() => Promise<void> | undefined) | undefined;
  /** Waits for a flush of the producer, unless a topology stalls it. */
  awaitFlush(flushed: Promise<void>): Promise<void>;
  /** Resolves when a task may have news, at the latest at this wall-clock time. */
  sleepUntil(timeMs: number): Promise<void>;
  /** Whether the commit has used so much of the transaction timeout that later ones should include fewer records. */
  isSlow(): boolean;
  /** Whether the commit should stop waiting for asynchronous steps. */
  isOverdue(): boolean;
}

/**
 * Commits the tasks. `groups` has them by application id, which is also the consumer group that stores their offsets. A
 * runtime with many topologies is a member of one shared group instead, and commits to the others from outside.
 */
export async function commit(
  groups: ReadonlyMap<string, readonly ActiveTask[]>,
  services: CommitServices,
): Promise<void> {
  const { output, member } = services;
  const tasks = [...groups.values()].flat();
  await drain(tasks, services);
  await inSlices(tasks, (task) => task.flush(Date.now()));
  await drain(tasks, services);
  await services.awaitFlush(output.flush());
  throwFailures(tasks);
  await services.beforeCommit?.();
  if (output.holdsState) {
    await output.beginRelease();
    for (const { writer } of tasks) writer!.onRelease();
    await services.awaitFlush(output.release());
    throwFailures(tasks);
  }
  const positions = new Map(tasks.map((task) => [task, task.positions()]));

  // Only the member's own group can reject a zombie, so its offsets come last. If it accepts them, the next owner of a task has not yet
  // looked up the offsets of any group, and will wait for those that are pending (KIP-447).
  const identity = member.groupMetadata();
  const offsetsOf = (members: readonly ActiveTask[]): Offsets => members.flatMap((task) => positions.get(task)!);
  const [anyOffset] = offsetsOf(tasks);
  assert(anyOffset !== undefined, "a commit has no offsets");
  const ownTasks = groups.get(identity.groupId);
  // The offset -1 means that nothing is committed, so tools show no lag for the shared group.
  const own = ownTasks ? offsetsOf(ownTasks) : [{ ...anyOffset, offset: -1, metadata: "" }];
  if (output.transactions === undefined) await member.commit(own);
  for (const [groupId, members] of groups) {
    if (members === ownTasks) continue;
    await commitToOtherGroup(groupId, offsetsOf(members), services).catch((error: unknown) => {
      if (isTransient(error)) throw error;
      const message = `The offsets of ${groupId} cannot be committed: ${asError(error).message}`;
      throw new TaskError(members[0]!, new StreamsRuntimeError("NOT_WRITTEN", message, { cause: error }));
    });
  }
  const { transactions } = output;
  await transactions?.sendOffsetsToTransaction(own, identity);
  await transactions?.commitTransaction();
  await output.begin();
  await inSlices(tasks, (task) => task.onCommitted(positions.get(task)!));
}

/**
 * Commits to a group of which this instance is no member. While that group has a member, such as one that protects its offsets,
 * it accepts such offsets only in a transaction.
 */
async function commitToOtherGroup(groupId: string, offsets: Offsets, { output, admin }: CommitServices): Promise<void> {
  if (output.transactions) return output.transactions.sendOffsetsToTransaction(offsets, { groupId });
  try {
    await admin.commitOffsets(groupId, offsets);
  } catch (error) {
    if (!hasCode(error, KafkaError.UNKNOWN_MEMBER_ID)) throw error;
    await (await output.requireTransaction()).sendOffsetsToTransaction(offsets, { groupId });
  }
}

/**
 * Calls `work` for each task, and yields regularly. With hundreds of tasks, one pass would block heartbeats and the
 * application.
 */
async function inSlices(tasks: readonly ActiveTask[], work: (task: ActiveTask) => void): Promise<void> {
  let endMs = performance.now() + SLICE_MS;
  for (const task of tasks) {
    if (performance.now() >= endMs) endMs = await nextIteration().then(() => performance.now() + SLICE_MS);
    attributed(task, () => work(task));
  }
}

/** Runs `work`, and wraps any error in a `TaskError` for this task. */
export function attributed<T>(task: LocalTask, work: () => T): T {
  try {
    return work();
  } catch (error) {
    throw new TaskError(task, asError(error));
  }
}

/**
 * Throws the failure of a task, if there is one. One failed record also fails the other tasks in its transaction with client
 * errors, so an error of another type is preferred as the likely cause.
 */
export function throwFailures(tasks: readonly LocalTask[]): void {
  const failed = tasks.filter(({ failure }) => failure !== undefined);
  const first = failed.find(({ failure }) => !(failure instanceof KafkaClientError)) ?? failed[0];
  if (first !== undefined) throw new TaskError(first, first.failure!);
}

/** Waits until no task has an asynchronous step in flight. */
async function drain(tasks: readonly ActiveTask[], services: CommitServices): Promise<void> {
  for (;;) {
    const busy = tasks.filter((task) => !attributed(task, () => task.drain(Date.now())));
    if (busy.length === 0) return;
    if (services.isSlow()) for (const { quota } of busy) quota.markSlow();
    if (services.isOverdue()) {
      const message = `an asynchronous step of task ${busy[0]!.id} has not finished within transactionTimeoutMs`;
      throw new KafkaClientError(message, KafkaError.REQUEST_TIMED_OUT);
    }
    await services.sleepUntil(Math.min(...busy.map(({ deadlineMs }) => deadlineMs)));
  }
}
