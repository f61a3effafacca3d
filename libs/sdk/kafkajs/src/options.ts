import { nearestName } from "@moldau/base";
import type {
  AdminConfig,
  ConsumerConfig,
  ConsumerRunConfig,
  KafkaConfig,
  Logger,
  ProducerConfig,
  RetryOptions,
} from "./api";
import { ensure } from "./arguments";

interface OptionsByCall {
  Kafka: KafkaConfig;
  retry: RetryOptions;
  producer: ProducerConfig;
  consumer: ConsumerConfig;
  run: ConsumerRunConfig;
  admin: AdminConfig;
}

const KNOWN: { [Call in keyof OptionsByCall]: Record<"numbers" | "others", (keyof OptionsByCall[Call] & string)[]> } = {
  Kafka: {
    numbers: ["connectionTimeout", "authenticationTimeout", "reauthenticationThreshold", "requestTimeout"],
    others: [
      "brokers",
      "clientId",
      "ssl",
      "sasl",
      "socketFactory",
      "enforceRequestTimeout",
      "retry",
      "logLevel",
      "logCreator",
    ],
  },
  retry: {
    numbers: ["retries", "initialRetryTime", "maxRetryTime", "multiplier", "factor"],
    others: ["restartOnFailure"],
  },
  producer: {
    numbers: ["transactionTimeout", "maxInFlightRequests", "metadataMaxAge"],
    others: ["idempotent", "transactionalId", "createPartitioner", "allowAutoTopicCreation", "retry"],
  },
  consumer: {
    numbers: [
      "sessionTimeout",
      "rebalanceTimeout",
      "heartbeatInterval",
      "minBytes",
      "maxBytes",
      "maxBytesPerPartition",
      "maxWaitTimeInMs",
      "metadataMaxAge",
      "maxInFlightRequests",
    ],
    others: ["groupId", "partitionAssigners", "readUncommitted", "rackId", "allowAutoTopicCreation", "retry"],
  },
  run: {
    numbers: ["partitionsConsumedConcurrently", "autoCommitInterval", "autoCommitThreshold"],
    others: ["eachMessage", "eachBatch", "eachBatchAutoResolve", "autoCommit"],
  },
  admin: { numbers: [], others: ["retry"] },
};

/** Returns the options that are set, and reports unknown ones. Null counts as not set, and a number may be given as text. */
export function readOptions<Call extends keyof OptionsByCall>(
  call: Call,
  given: OptionsByCall[Call] | undefined,
  logger: Logger,
): OptionsByCall[Call] {
  const { numbers, others }: Record<"numbers" | "others", string[]> = KNOWN[call];
  const known = [...numbers, ...others];
  const read: Record<string, unknown> = {};
  for (const name of new Set([...known, ...Object.keys(given ?? {})])) {
    const value: unknown = Reflect.get(given ?? {}, name);
    if (value === undefined || value === null) continue;
    if (numbers.includes(name) && Number.isNaN(Number(value))) {
      // `Number(process.env.UNSET)` is common, and kafkajs starts with it.
      reportNoEffect(logger, name, `${String(value)} is not a number, so the default applies`);
    } else if (numbers.includes(name)) {
      ensure(Number(value) >= 0, `The option ${name} must be a number of at least 0, not ${String(value)}`);
      read[name] = Number(value);
    } else if (others.includes(name)) {
      read[name] = name === "retry" ? readOptions("retry", value, logger) : value;
    } else {
      const nearest = nearestName(name, known);
      reportNoEffect(logger, name, `${call} has no such option${nearest ? `; did you mean ${nearest}?` : ""}`);
    }
  }
  return read as OptionsByCall[Call];
}

export function reportNoEffect(logger: Logger, option: string, reason: string): void {
  logger.warn(`The option ${option} has no effect: ${reason}`, { option });
}
