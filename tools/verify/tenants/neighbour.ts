import assert from "node:assert/strict";
import { setTimeout as delay } from "node:timers/promises";
import {
  type Admin,
  type ClientOptions,
  createAdmin,
  createProducer,
  createTransactionalProducer,
  type Producer,
} from "@moldau/client";

const INTERVAL_MS = 500;
/** Beyond the end of any topic in a suite, so a consumer that got this offset would miss its records. */
const OFFSET = 987_654_321;
const ANCHOR = { topic: "neighbour-anchor", partition: 0 };

/**
 * A second tenant that takes every name that the tested tenant uses, while it is in use. It writes a record to each topic, commits an
 * offset in each group, and initializes each transactional id, which would fence the tested tenant's producer.
 */
export class Neighbour {
  readonly #tested: Admin;
  readonly #admin: Admin;
  readonly #producer: Producer;
  /** The end offset of each topic after its record. */
  readonly #topics = new Map<string, number>();
  readonly #groups = new Set<string>();
  readonly #transactionalIds = new Set<string>();
  readonly #following: Promise<void>;
  #isStopped = false;

  constructor(
    tested: ClientOptions,
    private readonly own: ClientOptions,
  ) {
    [this.#tested, this.#admin, this.#producer] = [createAdmin(tested), createAdmin(own), createProducer(own)];
    this.#following = this.#follow();
  }

  /** Returns a summary. @throws if the tested tenant has changed anything of this one */
  async finish(): Promise<string> {
    this.#isStopped = true;
    try {
      await this.#following;
      await this.#takeNames();
      const names = [...this.#topics.keys()].sort();
      assert.deepEqual((await this.#admin.listTopics()).map(({ name }) => name).sort(), names);
      const ends = await this.#admin.listOffsets(
        names.map((topic) => ({ topic, partition: 0 })),
        "latest",
      );
      assert.deepEqual(new Map(names.map((name) => [name, ends.get(`${name}-0`)])), this.#topics);
      for (const groupId of this.#groups) {
        const offsets = (await this.#admin.committedOffsets(groupId)).map(({ topic, offset }) => [topic, offset]);
        assert.deepEqual(offsets, [[ANCHOR.topic, OFFSET]], `the offsets of the neighbour's group ${groupId}`);
      }
      const counts = `${names.length - 1} topics, ${this.#groups.size} groups and ${this.#transactionalIds.size} transactional ids`;
      return `A second tenant used the same names for ${counts}, and its data are unchanged.`;
    } finally {
      await Promise.all([this.#tested.close(), this.#admin.close(), this.#producer.close()]);
    }
  }

  async #follow(): Promise<void> {
    while (!this.#isStopped) {
      // The suite kills processes. What fails is repeated in the next round.
      await this.#takeNames().catch(() => undefined);
      await delay(INTERVAL_MS);
    }
  }

  async #takeNames(): Promise<void> {
    for (const { name } of [{ name: ANCHOR.topic }, ...(await this.#tested.listTopics())]) {
      if (this.#topics.has(name)) continue;
      const existing = await this.#admin.listTopics();
      const twin = existing.find((each) => each.name.replaceAll("_", ".") === name.replaceAll("_", "."));
      if (twin === undefined) await this.#admin.createTopic({ name, partitions: 1 });
      else if (twin.name !== name) continue;
      const [written] = await this.#producer.send([{ topic: name, partition: 0, value: "of the neighbour" }]);
      this.#topics.set(name, written!.offset + 1);
    }
    for (const { groupId } of await this.#tested.listGroups()) {
      if (this.#groups.has(groupId) || groupId === "") continue;
      await this.#admin.commitOffsets(groupId, [{ ...ANCHOR, offset: OFFSET }]);
      this.#groups.add(groupId);
    }
    for (const { transactionalId } of await this.#tested.listTransactions()) {
      if (this.#transactionalIds.has(transactionalId)) continue;
      await using producer = createTransactionalProducer({ ...this.own, transactionalId });
      await producer.initTransactions();
      this.#transactionalIds.add(transactionalId);
    }
  }
}
