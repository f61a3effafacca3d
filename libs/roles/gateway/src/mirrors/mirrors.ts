import { KafkaError, type Uuid } from "@moldau/base";
import type { MirrorPhase } from "@moldau/extensions";
import { type AppendResult, newAppendResult } from "@moldau/contracts";
import type { ForwardedWrite, ForwardOptions, MirrorAgent, NewTopic, RoleContext } from "@moldau/host";
import {
  isFollowing,
  isOwnProducerId,
  type Mirror,
  mirroredTopicOf,
  mirrorsOf,
  mirrorStopOf,
  phaseOfTopic,
  writesOffsetsBack,
} from "@moldau/metadata";
import type { ProduceRequest } from "@moldau/protocol";
import { HEADER_BYTES, isTransactional, Layout, readInt64 } from "@moldau/record-batch";

/** Writes are held this long at most. The leaders then reject them with a retriable error. */
const HOLD_MS = 4_000;

/**
 * A gateway's view of the mirrors, which copy topics from a source cluster. In a cut-over, producers already write here, and
 * their batches are *forwarded* to the source. The *promotion* then makes this cluster the owner, and *holds* writes while
 * the last records are copied (the phase "draining"). The agent, which does the copying, is loaded when the first mirror
 * exists or is requested.
 */
export class Mirrors {
  /** Whether any mirror's source still owns its topics. */
  areFollowing = false;
  /** Whether any mirror is in a cut-over. */
  areForwarding = false;
  /** Set while a promotion holds writes. */
  #hold: { ended: Promise<void>; end: () => void; isOver: boolean } | undefined;
  #startAgent: (() => Promise<MirrorAgent>) | undefined;
  #agent: Promise<MirrorAgent> | undefined;
  #unsubscribe: (() => void) | undefined;

  constructor(private readonly context: RoleContext<"gateway">) {}

  start(startAgent: () => Promise<MirrorAgent>): void {
    this.#startAgent = startAgent;
    this.#unsubscribe = this.context.observer.subscribe((_delta, image) =>
      this.#follow([...mirrorsOf(image).values()]),
    );
  }

  async stop(): Promise<void> {
    this.#unsubscribe?.();
    this.#startAgent = undefined;
    this.#hold?.end();
    await this.#agent?.then(
      (agent) => agent.stop(),
      () => undefined,
    );
  }

  /** Rejects if this gateway cannot run mirrors. */
  agent(): Promise<MirrorAgent> {
    if (this.#startAgent === undefined) return Promise.reject(new Error("this gateway does not run mirrors now"));
    return (this.#agent ??= this.#startAgent());
  }

  async pendingWork(): Promise<string[]> {
    const agent = await this.#agent?.catch(() => undefined);
    return agent?.pendingWork() ?? [];
  }

  #follow(mirrors: readonly Mirror[]): void {
    const { telemetry } = this.context;
    this.areFollowing = mirrors.some(isFollowing);
    this.areForwarding = mirrors.some(writesOffsetsBack);
    if (mirrors.some(({ phase }) => phase === "draining")) this.#hold ??= beginHold();
    else {
      this.#hold?.end();
      this.#hold = undefined;
    }
    if (mirrors.length === 0 || this.#agent !== undefined) return;
    this.agent().catch((err: unknown) => telemetry.log.error({ err }, "cannot run the mirrors"));
  }

  /** Returns the mirror that is copying the topic, if there is one. */
  #mirrorOf(topicId: Uuid | undefined): Mirror | undefined {
    const { image } = this.context.observer;
    const mirrored = topicId === undefined ? undefined : mirroredTopicOf(image, topicId);
    return mirrored?.state === "copying" && !mirrored.savedFrom ? mirrorsOf(image).get(mirrored.mirror) : undefined;
  }

  #phaseOf(topicId: Uuid): MirrorPhase | undefined {
    const mirror = this.#mirrorOf(topicId);
    return mirror && phaseOfTopic(mirror, this.context.observer.image.topicsById.get(topicId)!.name);
  }

  /** Resolves when the promotion of one of the request's topics has ended; undefined if there is none. */
  holdOf({ topicData }: ProduceRequest): Promise<void> | undefined {
    if (this.#hold === undefined || this.#hold.isOver) return undefined;
    const { topicsByName } = this.context.observer.image;
    const isHeld = topicData.some(
      ({ name, topicId }) => this.#phaseOf(topicsByName.get(name)?.id ?? topicId) === "draining",
    );
    return isHeld ? this.#hold.ended : undefined;
  }

  /** Whether writes to the topic go to the source of its mirror. */
  forwards(topicId: Uuid): boolean {
    return this.areForwarding && this.#phaseOf(topicId) === "forwarding";
  }

  /** See `MirrorAgent.forward`. Writes keep the order of the calls. Never rejects. */
  async forward(writes: readonly ForwardedWrite[], options: ForwardOptions): Promise<AppendResult[]> {
    const rejections = writes.map((write) => this.#rejection(write));
    const accepted = writes.filter((_, i) => rejections[i] === undefined);
    const results = await this.agent()
      .then((agent) => agent.forward(accepted, options))
      .catch(() => accepted.map((write) => newAppendResult(write, KafkaError.REQUEST_TIMED_OUT)));
    let next = 0;
    return rejections.map((rejection) => rejection ?? results[next++]!);
  }

  /** See `MirrorAgent.createTopic`. The caller has authorized the client. */
  async createTopic(topic: NewTopic): ReturnType<MirrorAgent["createTopic"]> {
    const agent = await this.agent().catch(() => undefined);
    return agent?.createTopic(topic);
  }

  /** Returns the error result for a write that cannot be forwarded, or undefined if it can. */
  #rejection(write: ForwardedWrite): AppendResult | undefined {
    const { image } = this.context.observer;
    const { topicId, records } = write;
    const reject = (errorMessage: string, errorCode: number = KafkaError.POLICY_VIOLATION) => {
      return { ...newAppendResult(write, errorCode), errorMessage };
    };
    const mirror = this.#mirrorOf(topicId);
    if (mirror === undefined || !this.forwards(topicId))
      return reject("The mirror is changing its phase.", KafkaError.NOT_LEADER_OR_FOLLOWER);
    if (records.length < HEADER_BYTES) return reject("The records are no batch.", KafkaError.INVALID_RECORD);
    const { name, options } = mirror;
    if (image.topicsById.get(topicId)?.name === options.schemaTopic)
      return reject(`Schemas are registered at the source until mirror ${name} is promoted.`);
    if (isTransactional(records[Layout.attributes + 1]!))
      return reject(`Transactions cannot be forwarded. Start this producer here after mirror ${name} is promoted.`);
    const producerId = readInt64(records, Layout.producerId);
    if (producerId >= 0 && !isOwnProducerId(image, producerId))
      return reject(`The source of mirror ${name} may have another producer with this one's id. Restart the producer.`);
    const stop = mirrorStopOf(image, write);
    return stop && reject(`Mirror ${name} has stopped the partition. ${stop.message}`, KafkaError.NOT_ENOUGH_REPLICAS);
  }
}

function beginHold() {
  const { promise: ended, resolve } = Promise.withResolvers<void>();
  const end = (): void => {
    clearTimeout(timer);
    hold.isOver = true;
    resolve();
  };
  const timer = setTimeout(end, HOLD_MS);
  const hold = { ended, end, isOver: false };
  return hold;
}
