// The stream processing examples of docs/examples, against a cluster with its default settings.
import assert from "node:assert/strict";
import { mkdtempSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { createAdmin, createConsumer, createProducer, type Producer } from "@moldau/client";
import { eventually, until } from "../../support/cluster";
import { type Check, expectThat, tool, withCluster } from "./checks";
import { type Place, run } from "./command";
import { compile, Running } from "./examples";

const PARTITIONS = 4;
const RESUME_MS_MAX = 15_000;
const WORDS = ["to", "be", "or", "not", "to", "be", "that", "is", "the", "question"];

/** A cluster, with the instances of an example and clients that end with it. */
class Scene {
  readonly producer: Producer;
  private readonly cleanUps: (() => Promise<unknown>)[] = [];

  constructor(
    private readonly place: Place,
    readonly bootstrap: string[],
  ) {
    this.producer = createProducer({ bootstrap });
    this.cleanUps.push(() => this.producer.close());
  }

  static with<T>(place: Place, use: (scene: Scene) => Promise<T>): Promise<T> {
    return withCluster(place, async (bootstrap) => {
      const scene = new Scene(place, bootstrap.split(","));
      try {
        return await use(scene);
      } finally {
        for (const cleanUp of scene.cleanUps.toReversed()) await cleanUp();
      }
    });
  }

  newStateDirectory(): string {
    return mkdtempSync(join(this.place.folder, "state-"));
  }

  start(example: string, STATE_DIR = this.newStateDirectory()): Running {
    const instance = new Running(this.place, example, { BOOTSTRAP: this.bootstrap.join(), STATE_DIR });
    this.cleanUps.push(() => instance.stop("SIGKILL"));
    return instance;
  }

  /** Repeats `work` until the returned function is called, which rejects if `work` has failed. */
  repeat(work: () => Promise<unknown>): () => Promise<void> {
    let isStopped = false;
    const loop = (async () => {
      while (!isStopped) await work();
    })();
    const settled = Promise.allSettled([loop]);
    this.cleanUps.push(() => ((isStopped = true), settled));
    return () => ((isStopped = true), loop);
  }

  /** The committed values of a topic by key, in their order. The map grows as records arrive. */
  async follow(topic: string, partitionCount: number): Promise<Map<string, string[]>> {
    const values = new Map<string, string[]>();
    const { bootstrap } = this;
    const consumer = createConsumer({ bootstrap, isolation: "read_committed" });
    this.cleanUps.push(() => consumer.close());
    await consumer.assign(
      Array.from({ length: partitionCount }, (_, partition) => ({ topic, partition, offset: "earliest" })),
    );
    this.repeat(async () => {
      for (const { key, value } of await consumer.poll(50)) {
        if (!values.get(String(key))?.push(String(value))) values.set(String(key), [String(value)]);
      }
    });
    return values;
  }
}

/** Kills an instance under load, and returns the time until words from all partitions are counted again. */
async function countThroughKill(scene: Scene, successor: "restart" | "second instance"): Promise<number> {
  const admin = createAdmin({ bootstrap: scene.bootstrap });
  for (const name of ["lines", "counts"]) await admin.createTopic({ name, partitions: PARTITIONS });
  await admin.close();
  const counts = await scene.follow("counts", PARTITIONS);
  const expected = new Map<string, number>();
  const sendToAll = (wordsOf: (partition: number) => string[]) =>
    Promise.all(
      Array.from({ length: PARTITIONS }, (_, partition) => {
        const words = wordsOf(partition);
        for (const word of words) expected.set(word, (expected.get(word) ?? 0) + 1);
        return scene.producer.send({ topic: "lines", partition, value: words.join(" ") });
      }),
    );

  const stateDir = scene.newStateDirectory();
  const victim = scene.start("word-count", stateDir);
  const second = successor === "second instance" ? scene.start("word-count") : undefined;
  await Promise.all([victim.printed(/^RUNNING$/m), second?.printed(/^RUNNING$/m)]);
  const stopLoad = scene.repeat(() => Promise.all([sendToAll(() => WORDS), delay(50)]));
  await until("several commits", () => WORDS.every((word) => (counts.get(word)?.length ?? 0) >= 3));

  const killedAtMs = performance.now();
  await victim.stop("SIGKILL");
  const survivor = second ?? scene.start("word-count", stateDir);
  await sendToAll((partition) => WORDS.map((word) => `${word}-${partition}`));
  await until("the counts of words sent after the kill", () => counts.size === expected.size);
  const resumeMs = performance.now() - killedAtMs;

  await stopLoad();
  const latest = () => new Map([...counts].map(([word, values]) => [word, Number(values.at(-1))]));
  await eventually(() => assert.deepEqual(latest(), expected));
  await survivor.end();
  assert.deepEqual(latest(), expected);
  for (const [word, values] of counts) {
    const isIncreasing = values.every((value, at) => at === 0 || Number(value) > Number(values[at - 1]));
    expectThat(isIncreasing, `a count of "${word}" was repeated: ${values.join()}`);
  }
  return resumeMs;
}

export const compileStreamsExamples: Check = {
  what: "docs/examples: the stream processing examples compile",
  run: (place) => compile(place, "word-count", "orders/main", "orders/topology.test"),
};

/** Only a run that has the machine to itself can judge the time. */
export const wordCountExample = ({ judgesTime }: { judgesTime: boolean }): Check => ({
  what: "docs/examples: word count is exact after kill -9",
  async run(place) {
    // Both mostly wait for a session to expire, so they run at the same time.
    const [restartMs, takeoverMs] = await Promise.all([
      Scene.with(place, (scene) => countThroughKill(scene, "restart")),
      Scene.with(place, (scene) => countThroughKill(scene, "second instance")),
    ]);
    const seconds = (ms: number) => `${(ms / 1000).toFixed(1)} s`;
    const result = `a restart resumes after ${seconds(restartMs)}, a second instance after ${seconds(takeoverMs)}`;
    if (judgesTime) expectThat(Math.max(restartMs, takeoverMs) <= RESUME_MS_MAX, result);
    return result;
  },
});

async function processOrders(scene: Scene): Promise<void> {
  const application = scene.start("orders/main");
  await application.printed(/^RUNNING$/m);
  const minuteMs = 60_000;
  const windowStartMs = Date.now() - (Date.now() % (5 * minuteMs)) - 30 * minuteMs;
  const send = (topic: string, key: string, value: object, minute: number) =>
    scene.producer.send({ topic, key, value: JSON.stringify(value), timestampMs: windowStartMs + minute * minuteMs });
  const expectIn = async (topic: string, key: string, value: object) => {
    const values = await scene.follow(topic, 3);
    await eventually(() => assert.deepEqual(values, new Map([[key, [JSON.stringify(value)]]])));
  };

  const tea = { customerId: "c1", item: "tea", amountCents: 450 };
  await send("customers", "c1", { name: "Ada" }, 0);
  await send("orders", "invalid", { item: "tea" }, 1);
  await send("orders", "o1", tea, 1);
  await send("orders", "o2", tea, 1);
  await send("payments", "o1", { cardId: "good", status: "accepted" }, 2);
  for (const minute of [2, 3, 4]) await send("payments", "o2", { cardId: "stolen", status: "declined" }, minute);
  // Stream time belongs to a task, so only a record in the same partition closes the window.
  await send("orders", "o2", { ...tea, item: "coffee" }, 20);
  await Promise.all([
    expectIn("paid-orders", "o1", { orderId: "o1", ...tea, customerName: "Ada" }),
    expectIn("unpaid-orders", "o2", tea),
    expectIn("fraud-alerts", "stolen", { declines: 3, windowStartMs }),
    expectIn("orders-dead-letters", "invalid", { item: "tea" }),
  ]);
  await application.end();
}

export const ordersExample: Check = {
  what: "docs/examples: the orders application, and its tests with Node's runner",
  async run(place) {
    const report = await run(place, "node", ["--test", "--test-reporter=tap", "examples/out/orders/topology.test.js"]);
    await Scene.with(place, processOrders);
    return `${/^# pass (\d+)$/m.exec(report)![1]} tests`;
  },
};

export const testDriver: Check = {
  what: "TopologyTestDriver with Jest and with Vitest",
  async run(place) {
    await run(place, "node", [tool("jest/bin/jest.js"), "--rootDir=.", "--runTestsByPath", "driver.jest.test.cjs"]);
    await run(place, "node", [tool("vitest/vitest.mjs"), "run", "driver.vitest.test.mjs"]);
  },
};
