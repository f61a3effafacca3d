import type {
  Producer,
  ProducerOptions,
  ProducerQueue,
  TransactionalProducer,
  TransactionalProducerOptions,
} from "../api";
import { Cluster } from "../cluster";
import { readOptions } from "../options";
import { BufferedProducer } from "./buffered-producer";
import { TransactionalBufferedProducer } from "./transactional-producer";

/** Creates a producer. It connects with the first record. */
export const createProducer = (given: ProducerOptions): Producer & ProducerQueue => {
  const options = readOptions(given);
  return new BufferedProducer(new Cluster(options), options);
};

/** Creates a transactional producer. It connects with `initTransactions` or the first `beginTransaction`. */
export const createTransactionalProducer = (
  options: TransactionalProducerOptions,
): TransactionalProducer & ProducerQueue => new TransactionalBufferedProducer(readOptions(options));
