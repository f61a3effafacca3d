import { assert, KafkaError } from "@moldau/base";
import type {
  TransactionEvent,
  TransactionRecord,
  TransactionReply,
  TransactionRequest,
  TransactionValue,
} from "../index";
import { isIdle, isPrepared, isSame, type Producer } from "../transaction";
import {
  type Client,
  type ClientRequest,
  errorOf,
  idOf,
  isOfClient,
  listOf,
  nameOf,
  producerOf,
  sameAsk,
  selfOf,
} from "./random-clients";

export type EndEvent = Extract<TransactionEvent, { event: "end transaction" }>;

/** The committed records of one transactional id. */
interface History {
  readonly values: TransactionValue[];
  /** `topic-partition` whose marker the driver reported for the prepared transaction, to any owner. */
  marked: Set<string>;
}

/** Rules that the transactions of a shard must always keep, as assertions on answers, events and the committed log. */
export class TransactionRules {
  private readonly histories = new Map<string, History>();
  /** The owner of each producer id and epoch: one life of one client. */
  private readonly owners = new Map<string, string>();
  /** Producers that were fenced by a later InitProducerId for the same transactional id. */
  private readonly fenced = new Set<string>();
  /** Outcome (committed or not) by producer id and epoch of the markers. */
  private readonly outcomes = new Map<string, boolean>();

  /** `count` is called for each noteworthy event, so that tests can see that it occurred. */
  constructor(private readonly count: (what: string) => void) {}

  /** A producer id with an epoch belongs to a single life of a single client. No client gets the greatest epoch. */
  checkOwner(request: ClientRequest, client: Client | undefined, life: string, reply: TransactionReply): void {
    if (errorOf(reply) !== KafkaError.NONE || (request.call !== "initProducerId" && request.call !== "endTxn")) return;
    if (request.call === "endTxn" && request.caller.apiVersion < 5) return;
    const producer = producerOf(reply);
    assert(producer.producerEpoch < 32_767, "a client got the greatest epoch");
    if (client === undefined) return;
    const { transactionalId } = client;
    const name = nameOf(transactionalId, producer);
    const before = this.owners.get(name);
    assert(before === undefined || before === life, `${name} belongs to ${before} and is given to ${life}`);
    this.owners.set(name, life);
    if (request.call !== "initProducerId" || selfOf(request) !== undefined) return;
    for (const other of this.owners.keys()) {
      if (other.startsWith(`${transactionalId} `) && other !== name) this.fenced.add(other);
    }
  }

  /** A retry of EndTxn gets the same answer as long as the transaction is the last one of its id. */
  checkRetry(client: Client, request: ClientRequest, reply: TransactionReply): void {
    const { ended } = client;
    const text = JSON.stringify(reply);
    if (ended?.life === client.life && sameAsk(ended.request, request)) {
      const last = this.historyOf(client.transactionalId).values.at(-1);
      const self = selfOf(request) as Producer;
      const isLast =
        last !== undefined &&
        (isPrepared(last) || last.status.startsWith("Complete")) &&
        (client.isV2 ? last.lastProducerEpoch === self.producerEpoch : last.producerEpoch === self.producerEpoch);
      if (isLast && errorOf(reply) !== KafkaError.CONCURRENT_TRANSACTIONS) {
        assert(text === ended.reply, `an end was answered ${ended.reply}, then ${text}`);
        this.count("retries of an end with the same answer");
      }
    }
    if (errorOf(reply) === KafkaError.NONE) client.ended = { request, reply: text, life: client.life };
  }

  /** If a client was told that a partition was added, the log has it. */
  checkAdded(client: Client, partitions: readonly string[]): void {
    const open = this.historyOf(client.transactionalId).values.findLast(({ status }) => status === "Ongoing");
    const present = new Set(listOf(open));
    const isIts = open !== undefined && client.self !== undefined && isSame(open, client.self);
    assert(isIts && partitions.every((partition) => present.has(partition)), "an added partition is not in the log");
  }

  /** The transaction ends with the outcome that the client was told, and with all partitions that it added. */
  checkEnd(client: Client, committed: boolean): void {
    const { values } = this.historyOf(client.transactionalId);
    const end = values.findLast((value) => isPrepared(value));
    assert(end?.status === (committed ? "PrepareCommit" : "PrepareAbort"), "a client was told another outcome");
    const present = new Set(listOf(end));
    for (const partition of client.acked) assert(present.has(partition), `${partition} is missing in the end`);
    this.count(committed ? "commits" : "aborts");
  }

  /** Called with the records of each request: a fenced producer changes nothing. */
  checkFenced(request: TransactionRequest, entries: readonly TransactionRecord[]): void {
    const self = isOfClient(request) ? selfOf(request) : undefined;
    if (self === undefined || !isOfClient(request)) return;
    if (!this.fenced.has(nameOf(idOf(request), self))) return;
    this.count("calls of fenced producers");
    assert(entries.length === 0, `a fenced producer changed ${idOf(request)} by ${request.call}`);
  }

  private historyOf(transactionalId: string): History {
    let history = this.histories.get(transactionalId);
    if (history === undefined) {
      history = { values: [], marked: new Set() };
      this.histories.set(transactionalId, history);
    }
    return history;
  }

  /** A record was committed. */
  onCommitted({ transactionalId, value }: TransactionRecord): void {
    const history = this.historyOf(transactionalId);
    if (value === null) {
      const last = history.values.at(-1);
      assert(last !== undefined && isIdle(last), `${transactionalId} was deleted while it was ${last?.status}`);
      this.histories.delete(transactionalId);
      return;
    }
    const before = history.values.at(-1);
    if (before !== undefined) this.checkSuccession(before, value, history);
    if (isPrepared(value)) history.marked = new Set();
    history.values.push(value);
  }

  private checkSuccession(before: TransactionValue, value: TransactionValue, history: History): void {
    const { producerId, producerEpoch, status } = value;
    if (producerId === before.producerId) assert(producerEpoch >= before.producerEpoch, "an epoch went back");
    else {
      assert(before.producerEpoch >= 32_766 && producerEpoch === 0, "a producer id was exchanged without need");
      const isFresh = history.values.every((other) => other.producerId !== producerId);
      assert(isFresh, "a producer id came back");
    }
    if (isPrepared(before))
      assert(status === before.status.replace("Prepare", "Complete"), `${before.status} became ${status}`);
    if (before.status === "Ongoing") assert(status === "Ongoing" || isPrepared(value), `Ongoing became ${status}`);
    if (isPrepared(value)) {
      const isSameSet = JSON.stringify(value.partitions) === JSON.stringify(before.partitions);
      assert(isSameSet, "a transaction ends with other partitions than it had");
      assert(before.status === "Ongoing" || status === "PrepareAbort", `${before.status} became ${status}`);
    }
    if (status === "Ongoing" && before.status === "Ongoing") {
      const now = new Set(listOf(value));
      assert(
        listOf(before).every((partition) => now.has(partition)),
        "an open transaction lost a partition",
      );
    }
    if (status.startsWith("Complete")) {
      assert(before.status === status.replace("Complete", "Prepare"), `${before.status} became ${status}`);
      for (const partition of listOf(before)) assert(history.marked.has(partition), `${partition} has no marker`);
    }
  }

  /** The driver reported markers as written. */
  marked(
    { transactionalId, producerId, producerEpoch, decidedMs }: EndEvent,
    partitions: EndEvent["partitions"],
  ): void {
    const history = this.historyOf(transactionalId);
    const last = history.values.at(-1);
    if (last === undefined || !isPrepared(last)) return;
    if (!isSame(last, { producerId, producerEpoch }) || last.lastUpdateMs !== decidedMs) return;
    for (const partition of listOf({ partitions })) history.marked.add(partition);
  }

  /** An "end transaction" event must match the decision in the log. In transactions v2 its epoch is above that of the records. */
  checkOrder(event: EndEvent): void {
    const { values } = this.historyOf(event.transactionalId);
    const prepared = values.findLast((value) => isPrepared(value));
    assert(prepared !== undefined && isSame(prepared, event), "markers for a transaction that is not decided");
    assert(event.commit === (prepared.status === "PrepareCommit"), "markers of another outcome");
    if (event.transactionVersion < 2) return;
    const open = values.findLast(({ status }) => status === "Ongoing");
    assert(
      open !== undefined && event.producerEpoch > open.producerEpoch,
      "a marker's epoch is not above its records'",
    );
    const name = nameOf(event.transactionalId, event);
    assert((this.outcomes.get(name) ?? event.commit) === event.commit, `two outcomes for ${name}`);
    this.outcomes.set(name, event.commit);
  }
}
