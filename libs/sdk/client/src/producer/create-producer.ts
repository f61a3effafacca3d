import type { CreateProducer, CreateTransactionalProducer } from "../api";
import { Cluster } from "../cluster";
import { readOptions } from "../options";
import { BufferedProducer } from "./buffered-producer";
import { TransactionalBufferedProducer } from "./transactional-producer";

/** Creates a producer. It connects with the first record. */
export const createProducer: CreateProducer = (given) => {
  const options = readOptions(given);
  return new BufferedProducer(new Cluster(options), options);
};

/** Creates a transactional producer. It connects with `initTransactions` or the first `beginTransaction`. */
export const createTransactionalProducer: CreateTransactionalProducer = (options) =>
  new TransactionalBufferedProducer(readOptions(options));
