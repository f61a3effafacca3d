// A consumer that is driven by HTTP requests.
//
// States: unused → subscribed | assigned → (unsubscribe) unused; any → closed.
// Between requests, it is suspended if its credentials are revoked or replaced; the next request reconnects it. Polled
// records are held until a response has delivered them, and no commit goes beyond the first held record. Automatic commits
// also wait until the caller has confirmed the last response, because it may crash before it has processed the records.
import { timerMs } from "@moldau/base";
import {
  type Admin,
  type Consumer,
  type ConsumerOptions,
  createConsumer,
  type IncomingRecord,
  type OffsetToCommit,
  type TopicPartitionName,
} from "@moldau/client";
import { type Caller, HttpError } from "@moldau/services-kit";
import { partitionName } from "@moldau/inspect";
import { Code } from "../api/errors";
import type { Format } from "../v2/media-types";
import { HeldRecords } from "./held-records";
import { type FindTopics, topicsMatching } from "./topic-pattern";

export interface InstanceSettings extends Pick<ConsumerOptions, "offsetReset" | "isolation" | "sessionTimeoutMs"> {
  readonly group: string;
  readonly name: string;
  readonly format: Format;
  /** Whether what was delivered is committed when the caller reads again, changes its partitions, or deletes the instance. */
  readonly commitsItself: boolean | undefined;
  readonly bytesMin: number;
  readonly waitMs: number | undefined;
}

export interface InstanceLife {
  readonly idleMs: number;
  onDelivered(records: number): void;
  onClosing(): void;
  onProblem(problem: Error): void;
}

export type Position = TopicPartitionName & { offset: number };

interface Read {
  readonly waitMs: number;
  readonly bytesMax: number;
  readonly admin: Admin;
  isAbandoned(): boolean;
}

export const READ_WAIT_MS_MAX = 300_000;
/** A waiting read notices within this time that its caller has gone. */
const POLL_MS = 200;
const POLL_RECORDS_MAX = 100;
const READ_RECORDS_MAX = 10_000;
const FETCH_BYTES_MAX = 2 * 1024 * 1024;
const PATTERN_AGE_MS = 5_000;

export class Instance {
  /** Undefined unless it is subscribed. */
  topics: string[] | undefined;
  private pattern: { find: FindTopics; foundMs: number } | undefined;
  private consumer: Consumer;
  /** Set while the consumer is closed: the positions in assigned partitions, from which it continues. */
  private suspended: (TopicPartitionName & { offset: number | "committed" })[] | undefined;
  private isChecking = false;
  private held = new HeldRecords();
  /** Whether the caller has moved on from the records that were delivered last. */
  private isConfirmed = true;
  private lastRequest: Promise<unknown> = Promise.resolve();
  private requests = 0;
  private readonly idle: NodeJS.Timeout;
  private closed: Promise<void> | undefined;

  constructor(
    /** The clients of the owner's latest request, whose credentials are the most recent. */
    private owner: Caller,
    readonly settings: InstanceSettings,
    private readonly life: InstanceLife,
  ) {
    this.consumer = this.connect();
    const expire = (): void => void (this.requests === 0 && this.close());
    this.idle = setTimeout(expire, timerMs(life.idleMs)).unref();
  }

  /** Uses these credentials from the next request on. A new token needs no new connections, but a new password does. */
  actAs(owner: Caller): void {
    const [before, next] = [this.owner, owner].map(({ client: { sasl } }) => JSON.stringify(sasl));
    this.owner = owner;
    if (before === next) return;
    // The caller is alive, and would get the last records again from the new consumer.
    this.isConfirmed = true;
    this.suspend();
  }

  /** Leaves the group if the cluster rejects the owner's credentials, so that the partitions go to other members. */
  async checkOwner(): Promise<void> {
    if (this.isChecking || this.suspended !== undefined) return;
    const { owner } = this;
    this.isChecking = true;
    try {
      await owner.confirm();
    } catch (error) {
      if (!(error instanceof HttpError && error.status === 401) || owner.key !== this.owner.key) return;
      this.suspend();
      await this.lastRequest;
    } finally {
      this.isChecking = false;
    }
  }

  /** Runs a request after the earlier ones. */
  enqueue<T>(work: () => Promise<T>): Promise<T> {
    this.requests++;
    const result = this.lastRequest.then(async () => {
      if (this.closed !== undefined) throw new HttpError(Code.NO_INSTANCE, "the consumer instance was deleted");
      if (this.suspended !== undefined) await this.resume(this.suspended);
      return work();
    });
    this.lastRequest = result.catch(() => undefined);
    return result.finally(() => {
      this.requests--;
      this.idle.refresh();
    });
  }

  async subscribe(topics: string[], find?: FindTopics): Promise<void> {
    if (this.topics === undefined && this.assignment().length > 0) throw bothWays();
    if (JSON.stringify(topics) !== JSON.stringify(this.topics)) await this.consumer.subscribe(topics);
    this.topics = topics;
    this.pattern = find && { find, foundMs: performance.now() };
  }

  async subscribeToPattern(pattern: string, admin: Admin): Promise<void> {
    const find = await topicsMatching(pattern);
    await this.subscribe(await find(admin), find);
  }

  async unsubscribe(): Promise<void> {
    this.isConfirmed = true;
    await this.leave();
    this.topics = this.pattern = undefined;
    this.consumer = this.connect();
  }

  /** Replaces the assignment. Partitions that stay assigned keep their position. */
  async assign(partitions: readonly TopicPartitionName[]): Promise<void> {
    if (this.topics !== undefined) throw bothWays();
    this.isConfirmed = true;
    await this.rewindAndCommit();
    const known = new Map(this.positions().map((each) => [partitionName(each), each.offset]));
    const distinct = new Map(partitions.map((each) => [partitionName(each), each]));
    await this.consumer.assign(
      [...distinct].map(([name, each]) => ({ ...each, offset: known.get(name) ?? "committed" })),
    );
  }

  assignment(): TopicPartitionName[] {
    return this.consumer.assignment().map(({ topic, partition }) => ({ topic, partition }));
  }

  checkAssigned(partitions: readonly TopicPartitionName[]): void {
    const assigned = new Set(this.assignment().map(partitionName));
    const other = partitions.map(partitionName).find((name) => !assigned.has(name));
    if (other === undefined) return;
    const remedy = "assign it, or read records until the group has assigned it";
    throw new HttpError(Code.ILLEGAL_STATE, `${other} is not assigned to this instance; ${remedy}`);
  }

  seek(positions: readonly Position[]): void {
    this.checkAssigned(positions);
    this.rewindToHeld();
    for (const position of positions) this.consumer.seek(position);
  }

  /** Commits these offsets, or all that was delivered. */
  async commit(offsets?: readonly OffsetToCommit[]): Promise<void> {
    const changed = offsets ?? this.positions().filter(({ offset, committed }) => offset !== committed);
    if (changed.length > 0) await this.consumer.commit(changed);
  }

  /** The next records. The next read returns them again, except for the number that is passed to `delivered`. */
  async read(read: Read): Promise<{ records: IncomingRecord[]; delivered: (count: number) => void }> {
    if (this.topics === undefined && this.assignment().length === 0) {
      throw new HttpError(Code.ILLEGAL_STATE, "this instance has nothing to read; subscribe, or assign partitions");
    }
    this.isConfirmed = true;
    await this.commitIfAutomatic();
    await this.fill(read);
    // `delivered` uses these records instead of `this.held`, which a rebalance may replace meanwhile.
    const { held } = this;
    return {
      records: held.first(read.bytesMax),
      delivered: (count) => {
        if (count > 0) this.isConfirmed = false;
        held.removeFirst(count);
        this.life.onDelivered(count);
      },
    };
  }

  /** Closes the instance at its caller's request, which confirms the last response. */
  delete(): Promise<void> {
    this.isConfirmed = true;
    return this.close();
  }

  /** Ends a waiting read, and leaves the group. Never rejects. */
  close(): Promise<void> {
    if (this.closed === undefined) {
      clearTimeout(this.idle);
      this.life.onClosing();
      this.closed = this.lastRequest.then(() => this.leave()).catch(this.life.onProblem);
    }
    return this.closed;
  }

  /** Polls into `held` until there are enough records, or the time is up. */
  private async fill({ waitMs, bytesMax, admin, isAbandoned }: Read): Promise<void> {
    const deadlineMs = performance.now() + waitMs;
    while (this.closed === undefined && !isAbandoned()) {
      await this.owner.confirm();
      if (this.pattern !== undefined && performance.now() - this.pattern.foundMs > PATTERN_AGE_MS) {
        await this.subscribe(await this.pattern.find(admin), this.pattern.find);
      }
      const { records: held, bytes } = this.held;
      const isFull = bytes >= bytesMax || held.length >= READ_RECORDS_MAX;
      const isEnough = isFull || (held.length > 0 && bytes >= this.settings.bytesMin);
      const leftMs = isEnough ? 0 : Math.max(0, deadlineMs - performance.now());
      // The consumer polls even when the response is full, because a member takes part in a rebalance only while it polls.
      const records = await this.consumer.poll(Math.min(leftMs, POLL_MS), isFull ? 0 : POLL_RECORDS_MAX);
      this.held.add(records);
      if (records.length === 0 && leftMs === 0) return;
    }
  }

  /** For each partition, the offset of the next record that the caller receives. */
  private positions(): (Position & { committed: number })[] {
    const first = this.firstHeld();
    return this.consumer.assignment().flatMap(({ topic, partition, position, committed }) => {
      const offset = first.get(partitionName({ topic, partition }))?.offset ?? position;
      return offset < 0 ? [] : [{ topic, partition, offset, committed }];
    });
  }

  private firstHeld(): Map<string, Position> {
    return new Map(this.held.records.toReversed().map((record) => [partitionName(record), record]));
  }

  /** Discards the records that were polled but not delivered, and seeks back so that they are polled again. */
  private rewindToHeld(): void {
    for (const position of this.firstHeld().values()) this.consumer.seek(position);
    this.held = new HeldRecords();
  }

  private rewindAndCommit(): Promise<void> {
    this.rewindToHeld();
    return this.commitIfAutomatic();
  }

  private suspend(): void {
    const suspend = async (): Promise<void> => {
      if (this.suspended !== undefined || this.closed !== undefined) return;
      const known = new Map(this.positions().map((each) => [partitionName(each), each.offset]));
      const from = this.assignment().map((each) => ({
        ...each,
        offset: known.get(partitionName(each)) ?? ("committed" as const),
      }));
      await this.leave().finally(() => (this.suspended = from));
    };
    this.lastRequest = this.lastRequest.then(suspend).catch(this.life.onProblem);
  }

  private async resume(from: NonNullable<Instance["suspended"]>): Promise<void> {
    this.consumer = this.connect();
    try {
      if (this.topics !== undefined) await this.consumer.subscribe(this.topics);
      else if (from.length > 0) await this.consumer.assign(from);
    } catch (error) {
      await this.consumer.close();
      throw error;
    }
    this.suspended = undefined;
  }

  private async leave(): Promise<void> {
    if (this.suspended !== undefined) return;
    await this.rewindAndCommit();
    await this.consumer.close();
  }

  /** A failure loses nothing: the next commit makes up for it, or the records are delivered again. */
  private async commitIfAutomatic(): Promise<void> {
    if (this.settings.commitsItself && this.isConfirmed) await this.commit().catch(this.life.onProblem);
  }

  private connect(): Consumer {
    const { group, offsetReset, isolation, sessionTimeoutMs } = this.settings;
    const { client } = this.owner;
    const { sasl } = client;
    const latest = () => this.owner.client.sasl;
    return createConsumer({
      ...client,
      ...(sasl?.mechanism === "OAUTHBEARER" && {
        sasl: {
          ...sasl,
          token() {
            const current = latest();
            return (current?.mechanism === "OAUTHBEARER" ? current : sasl).token();
          },
        },
      }),
      groupId: group,
      offsetReset,
      isolation,
      sessionTimeoutMs,
      fetchBytesMax: FETCH_BYTES_MAX,
      onRevoked: () => this.rewindAndCommit(),
      onLost: () => this.rewindToHeld(),
    });
  }
}

function bothWays(): HttpError {
  const message = "an instance has a subscription or assigned partitions, not both; DELETE its subscription first";
  return new HttpError(Code.ILLEGAL_STATE, message);
}
