// Kafka Streams continues with its state. One application moves while writes are forwarded, and one with exactly-once waits for
// the promotion.
import assert from "node:assert/strict";
import { join } from "node:path";
import { until } from "../../support/cluster";
import type { Application, SideName } from "./application";
import type { Clients, Site } from "./site";

const WORDS = Array.from({ length: 20 }, (_, index) => `word${index}`);
const REPEATS = 25;
const PARTITIONS = 3;

export async function checkStreams(site: Site, { java }: Clients): Promise<string> {
  const exact = new WordCount(site, java, "exactly_once_v2");
  const plain = new WordCount(site, java, "at_least_once");
  const both = [exact, plain];
  for (const each of both) await each.begin();
  await site.createMirror("streams");
  for (const each of both) await each.counts("kafka");
  for (const each of both) await each.stop("kafka");
  // These records wait for the applications, which must find them at Kafka's committed offsets.
  for (const each of both) await each.write("kafka");

  await site.command("mirror cutover streams");
  await plain.start("moldau", "state");
  await plain.counts("moldau");
  await until("the group has left Kafka", async () => {
    return (await site.admin("kafka").describeGroups([exact.id]))[0]!.state === "Empty";
  });
  await site.command("mirror promote streams --yes --quiet-period 1s");
  await exact.start("moldau", "state");
  for (const each of both) await each.counts("moldau");

  for (const each of both) await each.stop("moldau");
  for (const each of both) await each.start("moldau", "restored-state");
  for (const each of both) await each.counts("moldau");
  await site.command("mirror delete streams --yes");
  return `${both.length} applications wrote each count once, with their local state and with state from their changelogs`;
}

class WordCount {
  readonly id: string;
  /** How often each word has been written. */
  private written = 0;

  constructor(
    private readonly site: Site,
    private readonly java: Application,
    private readonly guarantee: string,
  ) {
    this.id = `streams.${guarantee.replaceAll("_", "-")}`;
  }

  async begin(): Promise<void> {
    for (const name of [`${this.id}.input`, `${this.id}.output`]) {
      await this.site.admin("kafka").createTopic({ name, partitions: PARTITIONS });
    }
    await this.write("kafka");
    await this.start("kafka", "state");
  }

  start(side: SideName, folder: string): Promise<void> {
    return this.java.run("count", side, this.id, this.guarantee, join(this.site.directory, folder));
  }

  stop(side: SideName): Promise<void> {
    return this.java.run("stop", side, this.id);
  }

  async write(side: SideName): Promise<void> {
    await using producer = this.site.producer(side);
    const values = Array.from({ length: REPEATS }, () => WORDS).flat();
    await producer.sendAll(values.map((value, i) => ({ topic: `${this.id}.input`, partition: i % PARTITIONS, value })));
    this.written += REPEATS;
  }

  /** Writes more input, and expects each count of each word once. A lost state repeats counts, and repeated input adds some. */
  async counts(side: SideName): Promise<void> {
    await this.write(side);
    const expected = WORDS.flatMap((word) => Array.from({ length: this.written }, (_, i) => `${word}=${i + 1}`));
    const isComplete = async () => {
      const records = await this.java.readAll(side, `${this.id}.output`, "read_committed");
      return records.length >= expected.length && records.map(({ value }) => value);
    };
    const what = `the counts of ${this.id} at ${side} reach ${this.written}`;
    const counts = await until(what, isComplete, { timeoutMs: 120_000, intervalMs: 1000 });
    assert.deepEqual(counts.sort(), expected.sort());
  }
}
