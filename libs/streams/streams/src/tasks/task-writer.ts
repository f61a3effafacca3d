import { hasCode, KafkaError } from "@moldau/base";
import type { DeliveryListener, KafkaClientError, RecordPlace } from "@moldau/client";
import type { OutputRecord, SubtopologyPlan } from "@moldau/topology";
import { isTransient, RestartNeeded, StreamsRuntimeError } from "../errors";
import type { TaskContext } from "./task-context";
import type { ChangelogWrites, TaskStores } from "./task-stores";

/**
 * Sends the records of an active task, from its start until it stops, and counts those that a commit must wait for. With
 * at-least-once, records that carry state (`heldTopics`) are held until the results have been acknowledged, and are then
 * sent with the commit.
 */
export class TaskWriter implements DeliveryListener {
  /** Records that are on their way, and have neither been acknowledged nor failed. */
  unacknowledged = 0;
  /** The number of records that wait in `Output.hold` for the next commit. */
  private held = 0;
  private state: "open" | "rejected" | "closed" = "open";
  private readonly storesByTopic: ReadonlyMap<string, ChangelogWrites>;
  private readonly heldTopics: ReadonlySet<string> | undefined;

  constructor(
    subtopology: SubtopologyPlan,
    private readonly stores: TaskStores,
    private readonly context: TaskContext,
    /** The cause of a failed transaction replaces the errors that have followed from it. */
    private readonly fail: (error: Error, isCause: boolean) => void,
  ) {
    this.storesByTopic = new Map(stores.changelogs.map(({ topic }) => [topic, stores.writesTo(topic)]));
    const subtracting = context.plan.repartitionTopics.filter(({ subtracts }) => subtracts).map(({ name }) => name);
    if (context.output.holdsState)
      this.heldTopics = new Set([
        ...this.storesByTopic.keys(),
        ...subtracting,
        ...(subtopology.topicsAfterTables ?? []),
      ]);
  }

  get isComplete(): boolean {
    return this.unacknowledged + this.held === 0;
  }

  send(record: OutputRecord): void {
    const store = this.storesByTopic.size === 0 ? undefined : this.storesByTopic.get(record.topic);
    store?.tail.onSent(record);
    if (this.heldTopics?.has(record.topic)) {
      this.held++;
      this.context.output.hold(record, this);
    } else {
      this.unacknowledged++;
      this.context.output.send(record, this);
    }
  }

  /** Notes that the held records are about to be sent. */
  onRelease(): void {
    this.unacknowledged += this.held;
    this.held = 0;
  }

  close(): void {
    this.state = "closed";
  }

  onAcknowledged({ offset }: RecordPlace, topic: string): void {
    this.unacknowledged--;
    const store = this.storesByTopic.size === 0 ? undefined : this.storesByTopic.get(topic);
    if (this.state === "open") store?.onLogged(offset);
  }

  onFailed(error: Error, topic: string, bytes?: number): void {
    this.unacknowledged--;
    if (this.state !== "open") return;
    // An error with a remedy is that of the whole transaction, which the failure of any record ends.
    if (isTransient(error) || (error as KafkaClientError).remedy !== undefined) return this.fail(error, false);
    this.state = "rejected";
    const { outputChecks, plan, warn } = this.context;
    const message = `Task ${this.stores.taskId} of ${plan.applicationId} failed to write to ${topic}: ${error.message}`;
    const isTooLarge =
      bytes !== undefined && hasCode(error, KafkaError.MESSAGE_TOO_LARGE, KafkaError.RECORD_LIST_TOO_LARGE);
    if (isTooLarge && outputChecks?.onTooLarge(topic, bytes, this.stores.taskId)) {
      warn("ROLLED_BACK", `${message}. Uncommitted work is repeated, and that record will count as failed.`);
      return this.fail(new RestartNeeded(message), true);
    }
    const remedy = isTooLarge
      ? ". Raise max.message.bytes of the topic, or set deadLetterTopic to skip such records."
      : "";
    this.fail(new StreamsRuntimeError("NOT_WRITTEN", message + remedy, { cause: error }), true);
  }
}
