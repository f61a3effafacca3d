/** The type of a quota's value. Source: Kafka's QuotaConfig. */
export type QuotaValueType = "long" | "int" | "double";

/** Names of the quota keys. Source: Kafka's QuotaConfig, KIP-13, 124, 599, 612. */
export const QuotaKey = {
  /** Bytes per second of produce requests. */
  PRODUCER_BYTE_RATE: "producer_byte_rate",
  /** Bytes per second of fetch responses. */
  CONSUMER_BYTE_RATE: "consumer_byte_rate",
  /** Percent of one thread's time. */
  REQUEST_PERCENTAGE: "request_percentage",
  /** Partitions created or deleted per second. */
  CONTROLLER_MUTATION_RATE: "controller_mutation_rate",
  /** New connections per second. */
  CONNECTION_CREATION_RATE: "connection_creation_rate",
} as const;

/** Keys for users and client ids. */
export const clientQuotaKeys: ReadonlyMap<string, QuotaValueType> = new Map([
  [QuotaKey.PRODUCER_BYTE_RATE, "long"],
  [QuotaKey.CONSUMER_BYTE_RATE, "long"],
  [QuotaKey.REQUEST_PERCENTAGE, "double"],
  [QuotaKey.CONTROLLER_MUTATION_RATE, "double"],
]);

/** Keys for IP addresses. */
export const ipQuotaKeys: ReadonlyMap<string, QuotaValueType> = new Map([[QuotaKey.CONNECTION_CREATION_RATE, "int"]]);
