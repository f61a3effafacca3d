import type {
  Producer,
  ProducerOptions,
  ProducerQueue,
  TransactionalProducer,
  TransactionalProducerOptions,
} from "../api";
import { Cluster } from "../cluster";
import { CONSUMER_OPTIONS, PRODUCER_OPTIONS, readOptions, TRANSACTION_OPTIONS } from "../options";
import { BufferedProducer } from "./buffered-producer";
import { TransactionalBufferedProducer } from "./transactional-producer";

/** Creates a producer. It connects with the first record. */
export const createProducer = (given: ProducerOptions): Producer & ProducerQueue => {
  // A program that sets `transactionalId` relies on transactions.
  const options = readOptions("createProducer", given, { names: PRODUCER_OPTIONS, accepted: CONSUMER_OPTIONS });
  return new BufferedProducer(new Cluster(options), options);
};

/** Creates a transactional producer. It connects with `initTransactions` or the first `beginTransaction`. */
export const createTransactionalProducer = (
  options: TransactionalProducerOptions,
): TransactionalProducer & ProducerQueue => {
  const names = [...TRANSACTION_OPTIONS, ...PRODUCER_OPTIONS];
  return new TransactionalBufferedProducer(readOptions("createTransactionalProducer", options, { names }));
};
