// Java's Kafka Streams with group.protocol=streams: two instances with standbys count exactly once, while the cluster's
// processes and then one instance are killed.
import assert from "node:assert/strict";
import { type ChildProcessWithoutNullStreams, spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { type Admin, createAdmin, createConsumer, createProducer } from "@moldau/client";
import { until } from "../../../support/cluster/index";
import { type JavaPrograms, prepareJava } from "../../streams/java-programs";

export const streamsGroupCase = "streams group";
/** The bounds of a cluster for this case. With Kafka's defaults, replacing a killed instance takes 45 s. */
export const streamsGroupBounds = {
  "group.streams.min.session.timeout.ms": "8000",
  "group.streams.min.heartbeat.interval.ms": "500",
};

const APP = "counting";
const PARTITIONS = 4;
const WORDS = 20;
const PATIENCE = { timeoutMs: 120_000 };

interface Scene {
  readonly bootstrap: string;
  readonly dir: string;
  readonly replicationFactor: number;
  /** Kills processes of the cluster and waits for their return. Returns what it did. */
  disturb(): Promise<string>;
}

/** Returns a summary, or why the case cannot run here. */
export async function runStreamsGroup(scene: Scene): Promise<string | { skipped: string }> {
  const java = prepareJava();
  if (typeof java === "string") return { skipped: java };
  const client = { bootstrap: scene.bootstrap.split(","), timeoutMs: PATIENCE.timeoutMs };
  await using admin = createAdmin(client);
  await setUp(admin, scene);
  const instances: Instance[] = [];
  const start = (host: string) => instances[instances.push(new Instance(java, scene, host)) - 1]!;
  const input = startInput(client);
  try {
    const [first, second] = [start("first"), start("second")];
    await untilShared([first, second]);
    const [group] = await admin.describeStreamsGroups([APP]);
    assert.deepEqual(group!.members.map(({ endpoint }) => endpoint?.host).sort(), ["first", "second"]);
    const disturbance = await scene.disturb();

    await untilShared([first, second]);
    first.child.kill("SIGKILL");
    const killedMs = performance.now();
    await until("the second instance has all tasks", () => second.report().active.length === 2 * PARTITIONS, PATIENCE);
    const takeoverMs = Math.round(performance.now() - killedMs);
    const returned = start("first");
    await untilShared([returned, second]);

    const counts = await input.stop();
    await expectExactCounts(client, counts, [returned, second]);
    await Promise.all([returned.close(), second.close()]);
    const isEmpty = async () => (await admin.describeStreamsGroups([APP]))[0]!.state === "Empty";
    await until("the group is empty", isEmpty, PATIENCE);
    const total = counts.reduce((a, b) => a + b);
    return `${total} records counted exactly once; ${disturbance}; standbys took over after ${takeoverMs} ms (session 8 s)`;
  } finally {
    for (const { child } of instances) child.kill("SIGKILL");
    await input.stop().catch(() => undefined);
  }
}

async function setUp(admin: Admin, { replicationFactor }: Scene): Promise<void> {
  for (const name of [`${APP}-input`, `${APP}-output`]) {
    await admin.createTopic({ name, partitions: PARTITIONS, replicationFactor });
  }
  await admin.alterConfigs(
    { type: "group", name: APP },
    {
      "streams.num.standby.replicas": "1",
      "streams.session.timeout.ms": "8000",
      "streams.heartbeat.interval.ms": "500",
    },
  );
}

/** One process of tools/verify/streams/java/GroupApplication.java. */
class Instance {
  readonly child: ChildProcessWithoutNullStreams;
  private last = { active: [] as string[], standby: [] as string[], hosts: [] as string[] };
  private errors = "";

  constructor(java: JavaPrograms, { bootstrap, dir }: Scene, host: string) {
    // The endpoint is only announced; nothing listens there or connects to it.
    this.child = spawn("java", [...java.options, "GroupApplication", bootstrap, APP, join(dir, host), `${host}:1`]);
    createInterface({ input: this.child.stdout }).on(
      "line",
      (line) => (this.last = JSON.parse(line) as typeof this.last),
    );
    this.child.stderr.on("data", (data) => (this.errors = `${this.errors}${data}`.slice(0, 3000)));
    process.once("exit", () => this.child.kill("SIGKILL"));
  }

  report() {
    assert.equal(this.child.exitCode, null, `an instance has exited: ${this.errors}`);
    return this.last;
  }

  async close(): Promise<void> {
    this.child.stdin.end("\n");
    assert.deepEqual(await once(this.child, "exit"), [0, null], this.errors);
  }
}

/** Each instance runs half of the tasks, each stateful task has a standby in the other one, and both know both endpoints. */
async function untilShared(instances: readonly [Instance, Instance]): Promise<void> {
  const isShared = () => {
    const [a, b] = instances.map((instance) => instance.report());
    return [
      [a!, b!],
      [b!, a!],
    ].every(([own, other]) => {
      const stateful = other!.active.filter((task) => task.startsWith("1_"));
      return (
        own!.active.length === PARTITIONS &&
        own!.standby.sort().join() === stateful.sort().join() &&
        own!.hosts.join() === "first,second"
      );
    });
  };
  await until("the instances share tasks and standbys", isShared, PATIENCE).catch((error: Error) => {
    throw new Error(`${error.message}: ${JSON.stringify(instances.map((instance) => instance.report()))}`);
  });
}

/** Writes words until it is stopped; `stop` returns how often each word was written. */
function startInput(client: { bootstrap: string[] }) {
  let isStopped = false;
  const done = (async () => {
    await using producer = createProducer(client);
    const words = Array.from({ length: WORDS }, (_, word) => String(word));
    let rounds = 0;
    for (; !isStopped; rounds++) {
      await producer.sendAll(words.map((value) => ({ topic: `${APP}-input`, key: `${rounds}.${value}`, value })));
      await sleep(100);
    }
    return words.map(() => rounds);
  })();
  done.catch(() => undefined);
  return {
    stop() {
      isStopped = true;
      return done;
    },
  };
}

/** The committed counts of each word must be 1, 2, 3, … up to the number of its records. */
async function expectExactCounts(
  client: { bootstrap: string[] },
  expected: readonly number[],
  instances: readonly Instance[],
) {
  await using consumer = createConsumer({ ...client, isolation: "read_committed" });
  const topic = `${APP}-output`;
  await consumer.assign(
    Array.from({ length: PARTITIONS }, (_, partition) => ({ topic, partition, offset: "earliest" })),
  );
  const seen = expected.map(() => 0);
  const isComplete = async () => {
    for (const instance of instances) instance.report();
    for (const { key, value } of await consumer.poll(500)) {
      const word = Number(String(key));
      assert.equal(Number(String(value)), ++seen[word]!, `the count of word ${word}`);
    }
    return seen.every((count, word) => count >= expected[word]!);
  };
  await until(() => `the counts are ${expected.join()}; they are ${seen.join()}`, isComplete, {
    ...PATIENCE,
    intervalMs: 0,
  });
  assert.deepEqual(seen, expected);
}
