// A transport for NestJS's microservices. A pattern is a topic, and records with the same key are handled in order. @MessagePattern
// replies as Nest's ClientKafka expects. An event whose handler fails goes to the topic PATTERN.dead-letters.
// @Ctx() is the record without its value.
import { type CustomTransportStrategy, KafkaHeaders, KafkaParser, Server } from "@nestjs/microservices";
import {
  type Consumer,
  type ConsumerOptions,
  createConsumer,
  createProducer,
  deadLetters,
  type EachOptions,
  type IncomingRecord,
  type Producer,
} from "moldau/client";
import { concatMap, defer, lastValueFrom, materialize, type Observable } from "rxjs";

export type MoldauTransportOptions = ConsumerOptions & EachOptions & { groupId: string };

export class MoldauTransport extends Server implements CustomTransportStrategy {
  private readonly consumer: Consumer;
  private readonly producer: Producer;
  private readonly parser = new KafkaParser();
  private running: Promise<void> | undefined;

  constructor(private readonly options: MoldauTransportOptions) {
    super();
    this.consumer = createConsumer(options);
    this.producer = createProducer(options);
  }

  listen(callback: (error?: Error) => void): void {
    const keep = deadLetters({ producer: this.producer });
    const onFailure = (record: IncomingRecord, error: unknown) => {
      this.logger.error(`${record.topic}-${record.partition} at offset ${record.offset} failed: ${textOf(error)}`);
      return keep(record, textOf(error));
    };
    this.consumer.subscribe([...this.messageHandlers.keys()]).then(() => {
      // If even a dead letter cannot be written, the unhandled rejection ends the process, and the record is delivered again.
      this.running = this.consumer.each((record) => this.handle(record), {
        orderBy: "key",
        onFailure,
        ...this.options,
      });
      callback();
    }, callback);
  }

  private async handle({ value, ...record }: IncomingRecord): Promise<void> {
    const handler = this.getHandlerByPattern(record.topic)!;
    const results: Observable<unknown> = defer(() =>
      this.transformToObservable(handler(value && this.parser.decode(Buffer.from(value)), record)),
    );
    const [id, topic, partition] = [
      KafkaHeaders.CORRELATION_ID,
      KafkaHeaders.REPLY_TOPIC,
      KafkaHeaders.REPLY_PARTITION,
    ].map((wanted) => {
      const bytes = record.headers.find(({ name }) => name === wanted)?.value;
      return bytes ? Buffer.from(bytes).toString() : undefined;
    });
    if (handler.isEventHandler || !id || !topic)
      return void (await lastValueFrom(results, { defaultValue: undefined }));
    if (this.messageHandlers.has(topic)) throw new Error(`the reply topic ${topic} is an input of this service`);

    const reply = (result: unknown, headers: Record<string, string> = {}) => {
      // As in Nest's own transport, a result with only these fields describes the whole record.
      const names = typeof result === "object" ? Object.keys(result ?? {}) : [];
      const isRecord =
        names.some((name) => name !== "headers") && names.every((name) => /^(key|value|headers)$/.test(name));
      const parts: { key?: unknown; value?: unknown; headers?: object } = isRecord
        ? (result as object)
        : { value: result };
      return this.producer.send({
        topic,
        partition: partition === undefined ? undefined : Number(partition),
        key: parts.key instanceof Uint8Array ? parts.key : textOf(parts.key),
        value: parts.value instanceof Uint8Array ? parts.value : textOf(parts.value),
        headers: { ...parts.headers, [KafkaHeaders.CORRELATION_ID]: id, ...headers },
      });
    };
    // The last result carries the header that ends the stream, so each result waits for the notification after it.
    const held: unknown[] = [];
    const replies = results.pipe(
      materialize(),
      concatMap(async (next) => {
        if (next.kind !== "C" && held.length > 0) await reply(held.pop());
        if (next.kind === "N") held.push(next.value);
        else if (next.kind === "E") throw next.error;
        else await reply(held.pop(), { [KafkaHeaders.NEST_IS_DISPOSED]: "1" });
      }),
    );
    await lastValueFrom(replies).catch((error: unknown) =>
      reply(null, { [KafkaHeaders.NEST_ERR]: textOf(error) ?? "failed" }),
    );
  }

  async close(): Promise<void> {
    await this.consumer.close();
    await this.running;
    await this.producer.close();
  }

  on(): void {
    throw new Error("pass onEvent among the transport's options to receive its events");
  }

  unwrap<T>(): T {
    return this.consumer as T;
  }
}

function textOf(value: unknown): string | null {
  if (value === null || value === undefined) return null;
  return typeof value === "object" && !(value instanceof Error) ? JSON.stringify(value) : String(value);
}
