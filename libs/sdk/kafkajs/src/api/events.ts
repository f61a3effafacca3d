// Instrumentation events: their names, and the payload of each.
import type { Logger, Offsets, TopicPartition, Untyped } from "./common";

export type InstrumentationEvent<Payload> = { id: string; type: string; timestamp: number; payload: Payload };
export type RemoveInstrumentationEventListener<_Name> = () => void;
export type ValueOf<T> = T[keyof T];

type Peer = { broker: string; clientId: string };
type SentRequest = Peer & { apiName: string } & Record<
    "apiKey" | "apiVersion" | "correlationId" | "createdAt" | "sentAt" | "pendingDuration",
    number
  >;
type Membership = { groupId: string; memberId: string };

export type IMemberAssignment = Record<string, number[]>;
export type IBatchProcessEvent = TopicPartition & { batchSize: number } & Record<
    "firstOffset" | "lastOffset" | "highWatermark" | "offsetLag" | "offsetLagLow",
    string
  >;

export interface EventPayloads {
  CONNECT: null;
  DISCONNECT: null;
  REQUEST: SentRequest & { duration: number; size: number };
  REQUEST_TIMEOUT: SentRequest;
  /** Never emitted, because there is no queue of requests. */
  REQUEST_QUEUE_SIZE: Peer & { queueSize: number };
  GROUP_JOIN: Membership & {
    leaderId: string;
    isLeader: boolean;
    groupProtocol: string;
    memberAssignment: IMemberAssignment;
    duration: number;
  };
  RECEIVED_UNSUBSCRIBED_TOPICS: Membership & { generationId: number } & Record<
      "assignedTopics" | "topicsSubscribed" | "topicsNotSubscribed",
      string[]
    >;
  REBALANCING: Membership;
  HEARTBEAT: Membership & { groupGenerationId: number };
  COMMIT_OFFSETS: Membership & Offsets & { groupGenerationId: number };
  FETCH_START: { nodeId: number };
  FETCH: { nodeId: number; duration: number; numberOfBatches: number };
  START_BATCH_PROCESS: IBatchProcessEvent;
  END_BATCH_PROCESS: IBatchProcessEvent & { duration: number };
  STOP: null;
  CRASH: { groupId: string; error: Error; restart: boolean };
}

type EventOf<Key extends keyof EventPayloads> = InstrumentationEvent<EventPayloads[Key]>;
type NetworkKey = Extract<keyof EventPayloads, `REQUEST${string}`>;
type EventNames<Client extends string, Keys extends string> = {
  [Key in Keys]: `${Client}.${Key extends NetworkKey ? "network." : ""}${Lowercase<Key>}`;
};
type KeyOfName<Names, Name> = ValueOf<{ [Key in keyof Names]: Names[Key] extends Name ? Key : never }> &
  keyof EventPayloads;

export type AdminEvents = EventNames<"admin", "CONNECT" | "DISCONNECT" | NetworkKey>;
export type ProducerEvents = EventNames<"producer", "CONNECT" | "DISCONNECT" | NetworkKey>;
export type ConsumerEvents = EventNames<"consumer", keyof EventPayloads>;

/** What producers, consumers and admin clients have in common. */
export interface Connectable<Names> {
  readonly events: Names;
  connect(): Promise<void>;
  disconnect(): Promise<void>;
  logger(): Logger;
  /** Returns a function that removes the listener. */
  on<Name extends ValueOf<Names>>(name: Name, listener: (event: EventOf<KeyOfName<Names, Name>>) => void): () => void;
  on(name: ValueOf<Names>, listener: (event: InstrumentationEvent<Untyped>) => void): () => void;
}

export type ConnectEvent = EventOf<"CONNECT">;
export type DisconnectEvent = EventOf<"DISCONNECT">;
export type RequestEvent = EventOf<"REQUEST">;
export type RequestTimeoutEvent = EventOf<"REQUEST_TIMEOUT">;
export type RequestQueueSizeEvent = EventOf<"REQUEST_QUEUE_SIZE">;
export type ConsumerGroupJoinEvent = EventOf<"GROUP_JOIN">;
export type ConsumerReceivedUnsubcribedTopicsEvent = EventOf<"RECEIVED_UNSUBSCRIBED_TOPICS">;
export type ConsumerRebalancingEvent = EventOf<"REBALANCING">;
export type ConsumerHeartbeatEvent = EventOf<"HEARTBEAT">;
export type ConsumerCommitOffsetsEvent = EventOf<"COMMIT_OFFSETS">;
export type ConsumerFetchStartEvent = EventOf<"FETCH_START">;
export type ConsumerFetchEvent = EventOf<"FETCH">;
export type ConsumerStartBatchProcessEvent = EventOf<"START_BATCH_PROCESS">;
export type ConsumerEndBatchProcessEvent = EventOf<"END_BATCH_PROCESS">;
export type ConsumerCrashEvent = EventOf<"CRASH">;
