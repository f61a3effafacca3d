// The client's public types. Implementations: createAdmin, createProducer, createConsumer. Offsets and times are plain numbers,
// bytes are Uint8Array.
import type { Admin } from "./admin";
import type { ClientOptions } from "./common";
import type { Consumer, ConsumerOptions } from "./consuming";
import type { Producer, ProducerOptions, TransactionalProducer, TransactionalProducerOptions } from "./producing";

export type * from "./admin";
export type * from "./assignor";
export type * from "./client-parts";
export type * from "./common";
export type * from "./consuming";
export type * from "./events";
export type * from "./group-member";
export type * from "./handling";
export type * from "./outcomes";
export type * from "./partition-readers";
export type * from "./producing";
export type * from "./protocol-client";
export type * from "./records";
export type * from "./scheduling";
export type * from "./security";
export type * from "./serialization";
export type * from "./share-admin";
export type * from "./sharing";
export type * from "./streams-groups";
export type * from "./tenant-admin";
export type * from "./workloads";
export type {
  ClientDescription,
  ClientList,
  ClientQuery,
  OwnTenant,
  RebalanceSummary,
  TenantChange,
  TenantDescription,
  TenantImpact,
  TenantLimitChanges,
  TopicAlias,
  TopicAliasDescription,
  TopicOffer,
  TopicOfferDescription,
} from "@moldau/extensions";
export type {
  PolicyConfigRule,
  PolicyRange,
  PolicyRequest,
  PolicyResponse,
  PolicyViolation,
  TopicPolicy,
} from "@moldau/extensions";

export interface CreateAdmin {
  (options: ClientOptions): Admin;
}

export interface CreateProducer {
  (options: ProducerOptions): Producer;
}

export interface CreateTransactionalProducer {
  (options: TransactionalProducerOptions): TransactionalProducer;
}

export interface CreateConsumer {
  (options: ConsumerOptions): Consumer;
}
