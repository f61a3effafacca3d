import { createProducer, type DeliveryListener, type Header, type OutgoingRecord } from "@moldau/client";
import type { Connector } from "./connector";
import { type BadRecord, messageOf, stackOf } from "./failures";
import { ensureTopic } from "./topics";

/** Source: DeadLetterQueueReporter.java (KIP-298). */
const PREFIX = "__connect.errors.";
/** A record that was too large for its own topic must fit. */
const MESSAGE_BYTES_MAX = 64 << 20;
const ERROR_TEXT_MAX = 8_192;

/**
 * How a source's dead letter holds its record. `json`: as the connector gave it, in JsonConverter's envelope. `bytes`: as the
 * converters wrote it. `input`: text for a person to read, which cannot be replayed.
 */
export type Encoding = "json" | "bytes" | "input";

export interface Letter extends Omit<OutgoingRecord, "headers"> {
  readonly offset?: number | undefined;
  readonly headers?: readonly Header[] | undefined;
  readonly encoding?: Encoding | undefined;
}

export function contextOf(headers: readonly Header[], name: string): string | undefined {
  const value = headers.findLast((header) => header.name === PREFIX + name)?.value;
  return value ? Buffer.from(value).toString() : undefined;
}

export function withoutContext(headers: readonly Header[]): Header[] {
  return headers.filter(({ name }) => !name.startsWith(PREFIX));
}

/** The dead-letter topic of a task. A letter that cannot be written fails the task, so its record is not committed. */
export class DeadLetterQueue implements DeliveryListener {
  private readonly producer;
  private failure: Error | undefined;

  constructor(
    private readonly connector: Connector,
    private readonly taskId: number,
    private readonly onWritten: () => void,
  ) {
    this.producer = connector.scope.own(createProducer(connector.clients.producer));
  }

  private get topic(): string {
    return this.connector.common["errors.deadletterqueue.topic.name"];
  }

  get pendingBytes(): number {
    return this.producer.pendingBytes;
  }

  create(): Promise<void> {
    const { admin, common } = this.connector;
    return ensureTopic(admin, {
      name: this.topic,
      partitions: 1,
      replicationFactor: common["errors.deadletterqueue.topic.replication.factor"],
      configs: { "max.message.bytes": String(MESSAGE_BYTES_MAX) },
    });
  }

  add(letter: Letter, error: BadRecord): void {
    const { key, value, timestampMs } = letter;
    const headers = [...(letter.headers ?? []), ...this.contextHeaders(letter, error)];
    this.producer.enqueue({ topic: this.topic, key, value, headers, timestampMs }, this);
  }

  async flush(): Promise<void> {
    await this.producer.flush().catch(() => undefined);
    if (this.failure) throw this.failure;
  }

  onAcknowledged(): void {
    this.onWritten();
    this.connector.scope.wake();
  }

  onFailed(cause: Error): void {
    this.failure ??= new Error(`A dead letter could not be written to ${this.topic}: ${cause.message}`, { cause });
    this.connector.scope.fail(this.failure);
  }

  private contextHeaders({ topic, partition, offset, encoding }: Letter, { step, cause }: BadRecord) {
    const { common, name, scope } = this.connector;
    if (!common["errors.deadletterqueue.context.headers.enable"]) return [];
    const context = {
      topic,
      partition,
      offset,
      "connector.name": name,
      "task.id": this.taskId,
      stage: step.stage,
      "class.name": step.className,
      "exception.class.name": (cause as Error | undefined)?.name,
      "exception.message": scope.redact(messageOf(cause)).slice(0, ERROR_TEXT_MAX),
      "exception.stacktrace": scope.redact(stackOf(cause)).slice(0, ERROR_TEXT_MAX),
      encoding,
    };
    return Object.entries(context).flatMap(([key, value]) =>
      value === undefined ? [] : { name: PREFIX + key, value: Buffer.from(String(value)) },
    );
  }
}
