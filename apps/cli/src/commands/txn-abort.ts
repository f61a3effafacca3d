import type { Command } from "commander";
import { CliError, examples, type Session, usageError, wholeNumber } from "@moldau/admin-kit";
import { withTopic } from "../nearest";
import { describeTransaction } from "./txn-describe";

interface Options {
  topic?: string;
  partition?: number;
  producerId?: number;
}

export function txnAbort(parent: Command, session: Session): void {
  parent
    .command("abort")
    .description("abort a transaction: by its id, or a hanging one in a partition (see find-hanging)")
    .argument("[transactional-id]", "fences its producer and aborts the open transaction")
    .option("--topic <topic>", "topic with a hanging transaction")
    .option("-p, --partition <n>", "its partition", wholeNumber("--partition", 0))
    .option("--producer-id <id>", "producer id of the hanging transaction", wholeNumber("--producer-id", 0))
    .addHelpText(
      "after",
      examples([
        ["moldau txn abort billing-3", "fences its producer"],
        ["moldau txn abort --topic orders -p 0 --producer-id 4001", "writes an abort marker, without the coordinator"],
      ]),
    )
    .action((id: string | undefined, options: Options) => run(session, id, options));
}

async function run(session: Session, id: string | undefined, options: Options): Promise<void> {
  const { topic, partition, producerId } = options;
  const hasAllOptions = topic !== undefined && partition !== undefined && producerId !== undefined;
  const hasAnyOption = [topic, partition, producerId].some((option) => option !== undefined);
  if (id !== undefined && hasAnyOption)
    throw usageError("a transactional id cannot be combined with --topic, -p and --producer-id");
  if (id !== undefined) return abortById(session, id);
  if (!hasAllOptions) throw usageError("name a transactional id, or use all of --topic, -p and --producer-id");
  return abortHanging(session, { topic, partition, producerId });
}

async function abortById(session: Session, id: string): Promise<void> {
  const [before, fenced] = await session.withAdmin(async (admin) => [
    // The id is described first, because InitProducerId would create an id that does not exist, e.g. a mistyped one.
    await describeTransaction(admin, id),
    await admin.fenceProducer(id),
  ]);
  const { producerId, producerEpoch } = fenced;
  const aborted = before.state === "Ongoing";
  await session.print({
    data: { transactionalId: id, stateBefore: before.state, aborted, producerId, producerEpoch },
    text: () =>
      `fenced the producer of ${id}; ${aborted ? "its transaction is aborted" : `no transaction was open (${before.state})`}`,
  });
}

async function abortHanging(
  session: Session,
  at: { topic: string; partition: number; producerId: number },
): Promise<void> {
  const { topic, partition, producerId } = at;
  await session.withAdmin(async (admin) => {
    const producers = await withTopic(admin, topic, () => admin.describeProducers([{ topic, partition }]));
    const producer = producers.find((each) => each.producerId === producerId);
    if (producer === undefined || producer.transactionStartOffset < 0) {
      throw new CliError(`producer ${producerId} has no open transaction in ${topic}-${partition}`);
    }
    const { producerEpoch, coordinatorEpoch } = producer;
    // A negative epoch means that no coordinator has written to the partition yet, so any epoch is valid. Source: KIP-664.
    await admin.abortTransaction({ ...at, producerEpoch, coordinatorEpoch: Math.max(coordinatorEpoch, 0) });
  });
  await session.print({
    data: { ...at, aborted: true },
    text: () => `aborted the transaction of producer ${producerId} in ${topic}-${partition}`,
  });
}
