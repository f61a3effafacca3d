import { KafkaJSError, type Producer, type ProducerConfig, type ProducerEvents } from "../api";
import { ensure } from "../arguments";
import { readOptions, reportNoEffect } from "../options";
import { type KafkaContext, Session } from "../session";
import { reportCodecPlugins } from "./codecs";
import { Dispatcher } from "./dispatcher";
import { Partitioners, reportDefaultPartitioner } from "./partitioners";
import { readSend, senderOf } from "./read-send";
import { beginTransaction } from "./transaction";

const METADATA_AGE_MS = 2_000;

export function createProducer(context: KafkaContext, given: ProducerConfig | undefined): Producer {
  const config = readOptions("producer", given, context.logger);
  const session = new Session("Producer", context, config.retry);
  const isIdempotent = Boolean(config.idempotent);
  ensure(
    !isIdempotent || session.retry.retries > 0,
    "Idempotent producer must allow retries to protect against transient errors",
  );
  if ((config.metadataMaxAge ?? Infinity) < METADATA_AGE_MS) {
    reportNoEffect(session.logger, "metadataMaxAge", `a producer refreshes its metadata every ${METADATA_AGE_MS} ms`);
  }
  if (config.createPartitioner === undefined) reportDefaultPartitioner(session.logger);
  const partitioner = (config.createPartitioner ?? Partitioners.DefaultPartitioner)();
  let dispatcher: Dispatcher | undefined;
  let disconnecting: Promise<void> | undefined;
  const inTransaction = new WeakSet<Dispatcher>();

  function connected(): Dispatcher {
    ensure(!disconnecting, "The producer is disconnecting; therefore, it can't safely accept messages anymore");
    if (dispatcher === undefined) throw new KafkaJSError("The producer is disconnected");
    return dispatcher;
  }

  async function connect(): Promise<void> {
    if (disconnecting) await disconnecting;
    await session.verify();
    if (session.parts === undefined) throw new KafkaJSError("The producer was disconnected while it was connecting");
    reportCodecPlugins(session.logger);
    dispatcher ??= new Dispatcher(session.parts, config, partitioner);
    session.events.emit("CONNECT");
  }

  async function disconnect(): Promise<void> {
    await dispatcher?.close();
    dispatcher = undefined;
    await session.disconnect();
  }

  return {
    ...session.facade<ProducerEvents>(),
    ...senderOf(async (batch) => {
      const send = readSend(batch, { isIdempotent });
      try {
        const results = await connected().send(send);
        return send.acks === 0 ? [] : results;
      } catch (error) {
        return session.rethrow(error);
      }
    }),
    connect,
    disconnect: () => (disconnecting ??= disconnect().finally(() => (disconnecting = undefined))),
    isIdempotent: () => isIdempotent,
    async transaction() {
      ensure(config.transactionalId, "Must provide transactional id for transactional producer");
      // kafkajs begins a transaction without `connect`.
      if (dispatcher === undefined) await connect();
      const current = connected();
      ensure(
        !inTransaction.has(current),
        "There is already an ongoing transaction for this producer. Please end the transaction before beginning another.",
      );
      inTransaction.add(current);
      const onEnd = () => void inTransaction.delete(current);
      return beginTransaction(session, current, config.transactionalId, onEnd).catch((error: unknown) => {
        onEnd();
        return session.rethrow(error);
      });
    },
  };
}
