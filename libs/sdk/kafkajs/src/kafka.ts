import { createAdmin } from "./admin/create-admin";
import type {
  Admin,
  AdminConfig,
  Consumer,
  ConsumerConfig,
  KafkaConfig,
  Logger,
  Producer,
  ProducerConfig,
} from "./api";
import { createConsumer } from "./consumer/create-consumer";
import { createLogger } from "./logger";
import { readOptions, reportNoEffect } from "./options";
import { createProducer } from "./producer/create-producer";
import type { KafkaContext } from "./session";

/** A private field would make the class incompatible with kafkajs's type, and with mocks of it. */
const CONTEXT = Symbol("context");

function contextOf(kafka: Kafka): KafkaContext {
  return Reflect.get(kafka, CONTEXT) as KafkaContext;
}

/** Creates producers, consumers and admin clients with common options. Each has its own connections. */
export class Kafka {
  constructor(given: KafkaConfig) {
    const logger = createLogger(given);
    const config = readOptions("Kafka", given, logger);
    if (config.reauthenticationThreshold !== undefined) {
      reportNoEffect(logger, "reauthenticationThreshold", "a session is renewed after 85 to 95% of its lifetime");
    }
    if (config.enforceRequestTimeout === false) {
      reportNoEffect(logger, "enforceRequestTimeout", "every request has a time limit; raise requestTimeout instead");
    }
    const context: KafkaContext = { config, logger, offsetListeners: new Set() };
    Object.defineProperty(this, CONTEXT, { value: context });
  }

  producer(config?: ProducerConfig): Producer {
    return createProducer(contextOf(this), config);
  }

  consumer(config: ConsumerConfig): Consumer {
    return createConsumer(contextOf(this), config);
  }

  admin(config?: AdminConfig): Admin {
    return createAdmin(contextOf(this), config);
  }

  logger(): Logger {
    return contextOf(this).logger;
  }
}
