// What happens to the application during a run. Only two events justify an error that ends it, and none a wrong result.
import { setTimeout as delay } from "node:timers/promises";
import type { SeededRandom } from "@moldau/base";
import { createTransactionalProducer } from "@moldau/client";
import { APPLICATION, type Deployment, type Instance } from "./deployment";
import { library } from "./library";
import type { EventKind } from "./plan";
import { GLOBAL_INPUT } from "./topology";

type Event = (app: Deployment, random: SeededRandom, victim: Instance) => Promise<unknown> | void;

async function internalTopics({ admin }: Deployment): Promise<string[]> {
  return (await admin.listTopics()).map(({ name }) => name).filter((name) => name.startsWith(`${APPLICATION}-`));
}

export const events: Readonly<Record<EventKind, Event>> = {
  kill(app, random, victim) {
    const files = app.kill(victim);
    if (app.instances.size === 0 || random.chance(0.5)) app.start(random.chance(0.7) ? files : undefined);
  },

  freeze({ cluster }, random, { owner }) {
    owner.pausedUntilMs = Math.max(
      owner.pausedUntilMs,
      cluster.time.nowMs + (random.chance(0.03) ? 31_000 : random.pick([700, 3500])),
    );
  },

  /** The instance is replaced, and what it has sent meanwhile arrives when its successors have finished. */
  delayRequests(app, _random, victim) {
    app.instances.delete(victim);
    app.delayed.push(app.cluster.holdRequests(victim.owner));
    void delay(1300).then(() => (victim.owner.pausedUntilMs = Infinity));
    app.start();
  },

  add: (app) => app.start(),

  restart: async (app, _random, victim) => app.start(await app.stop(victim)),

  /** Replaces the oldest instance by one of this checkout. */
  async upgrade(app) {
    app.library = library;
    app.start(await app.stop([...app.instances][0]!));
  },

  async oldFiles(app, random, victim) {
    await app.stop(victim);
    app.start(random.pick(app.backups));
  },

  copiedFiles: (app, _random, victim) => app.start(victim.files),

  /** Of a chain, only the upstream topology. */
  pause({ cluster }, _random, { process, owner }) {
    cluster.time.after(0, () => process.topologies[0]?.pause(), owner);
    cluster.time.after(2500, () => process.topologies[0]?.resume(), owner);
  },

  /** With dead letters, a rejected record would rightly be missing from the results. */
  async rejectWrites(app, random) {
    const { pipelines } = app.plan;
    if (pipelines.some(({ kind }) => kind === "copy")) return;
    const topic = {
      type: "topic",
      name: random.pick([...pipelines.map(({ name }) => name), ...(await internalTopics(app))]),
    } as const;
    app.justified.passing.add("NOT_WRITTEN");
    await app.admin.alterConfigs(topic, { "max.message.bytes": "1" });
    void delay(2000).then(() => app.admin.alterConfigs(topic, { "max.message.bytes": null }));
  },

  restartNode: ({ cluster }, random) => cluster.restart(random.pick(["broker", "coordinator"] as const), 200),

  /** The cleaner does within the run what otherwise takes days. An instance then restores from what is left. */
  async compaction(app, random) {
    const eager = {
      "segment.ms": "100",
      "min.cleanable.dirty.ratio": "0",
      "delete.retention.ms": "300",
      "max.compaction.lag.ms": "100",
    };
    for (const name of (await internalTopics(app)).filter((each) => each.endsWith("-changelog"))) {
      const lagMs = (await app.admin.topicConfigValues([name], "min.compaction.lag.ms")).get(name);
      if (lagMs === "0") await app.admin.alterConfigs({ type: "topic", name }, eager);
    }
    await delay(1500);
    await app.stop(random.pick([...app.instances]));
    app.start(random.chance(0.5) ? random.pick(app.backups) : undefined);
  },

  async retention(app) {
    const committed = (await app.admin.committedOffsets(APPLICATION)).filter(({ offset }) => offset > 0);
    // A committed offset of a recreated topic may still be that of its predecessor.
    if (
      committed.length === 0 ||
      app.plan.events.some(({ kind }) => kind === "recreateInput" || kind === "expireOffsets")
    )
      return;
    await app.admin.deleteRecords(
      committed.map(({ topic, partition, offset }) => ({ topic, partition, beforeOffset: offset })),
    );
  },

  /** It stays open for a while, and hides the later records of its partition meanwhile. */
  async foreignTransaction(app, random) {
    const producer = createTransactionalProducer({
      bootstrap: app.cluster.bootstrap,
      transactionalId: `other-${random.next()}`,
    });
    await producer.beginTransaction();
    for (const topic of [GLOBAL_INPUT, random.pick(app.inputs)]) {
      await producer.send({
        topic,
        key: "k0",
        value: await app.encode(topic, { id: 99_999, group: "k0", kind: "plain" }),
      });
    }
    void delay(2500).then(() => producer.close());
  },

  /** Without state, the application cannot know that it has run before, and starts again. */
  async expireOffsets(app) {
    // The group of a runtime's topology has tests of its own.
    if (app.isChained) return;
    await app.drained();
    await app.whileStopped(async () => {
      app.justified.final.add("NO_OFFSET");
      app.mayRepeat ||= !(await internalTopics(app)).some((name) => name.endsWith("-changelog"));
      await app.waitUntil(() => app.admin.deleteGroup(APPLICATION).then(() => undefined, String));
    });
  },

  async recreateInput(app, random) {
    const name = random.pick(app.inputs);
    const partitions = (await app.admin.describeTopics([name]))[0]!.partitions.length;
    const recreate = async (): Promise<void> => {
      await app.admin.deleteTopic(name);
      await app.admin.createTopic({ name, partitions });
      await app.reconnect();
    };
    await app.drained();
    app.justified.passing.add("MISSING_TOPIC");
    await (random.chance(0.5) ? app.whileStopped(recreate) : recreate());
  },

  async extendInput(app, random) {
    if (!app.inputs.includes("a")) return;
    app.justified.final.add("STATE_MISMATCH").add("NOT_COPARTITIONED");
    const extend = async (): Promise<void> => {
      await app.admin.createPartitions("a", ++app.spread);
      await app.reconnect();
    };
    await (random.chance(0.3) ? app.whileStopped(extend) : extend());
  },

  newSchema: (app) => app.evolveSchema(),

  newTopology: (app) =>
    app.whileStopped(() => app.admin.createTopic({ name: `added${++app.topologyVersion}`, partitions: 1 })),
};
