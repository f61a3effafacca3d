// Resets, and changes of schedules and of many jobs, through the console of a secured cluster whose leaders move. Each preview is
// compared with what a worker or a client then sees. The tests run in sequence, because Jest rejects a late `require` in
// one concurrent test once another has ended.
import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import { type Acl, createTransactionalProducer, startSchedule } from "@moldau/client";
import type { Failure, Reads, ResetQuery, Writes } from "@moldau/console-api";
import { eventually, simulateDelay } from "@moldau/e2e-support";
import { moveLeader } from "../../../libs/testing/testkit/src/actions/leaders";
import { launcher, until } from "../../support/cluster";
import { HOUR_MS, runDueJobs, unfinishedJobs } from "./data/queues";
import { recordsOf, send } from "./data/records";
import { type Cluster, post, stopPrograms, up } from "./programs";

jest.setTimeout(180_000);

let cluster: Cluster;
beforeAll(async () => {
  const partitions = ["offsets.topic", "transaction.state.log", "share.coordinator.state.topic"];
  const config = ["moldau.console.writes=true", ...partitions.map((prefix) => `${prefix}.num.partitions=1`)];
  cluster = await up("--secure", "--brokers", "3", "-o", ...config);
});
afterAll(stopPrograms);

type Grant = [Acl["resourceType"], name: string, Acl["operation"]];

/** Creates a user with these permissions, and returns that user's view of the console. */
async function logIn(user: string, ...grants: Grant[]) {
  const { admin, url } = cluster;
  const allow = (...added: Grant[]) =>
    admin.createAcls(
      added.map(([resourceType, resourceName, operation]) => ({
        ...{ principal: `User:${user}`, host: "*", permission: "allow", patternType: "literal" },
        ...{ resourceType, resourceName, operation },
      })),
    );
  await allow(...grants);
  await admin.alterUserScramCredentials([{ user, mechanism: "SCRAM-SHA-512", password: "tea" }]);
  const session = await until(`${user} is logged in`, async () => {
    const response = await post(`${url}api/login`, { user, password: "tea" });
    return ((await response.json()) as { session?: string }).session;
  });
  const headers = { "moldau-session": session };
  const bodyOf = async <T>(response: Response) => {
    const body: unknown = response.status === 204 ? undefined : await response.json();
    if (!response.ok) throw new Error(`${response.status} ${(body as Failure).message}`);
    return body as T;
  };
  return {
    allow,
    read: async <Name extends keyof Reads>(name: Name, query: Reads[Name]["request"]) =>
      bodyOf<Reads[Name]["response"]>(
        await fetch(`${url}api/${name}?${new URLSearchParams(query as Record<string, string>)}`, { headers }),
      ),
    write: async <Name extends keyof Writes>(name: Name, body: Writes[Name]["request"]) =>
      bodyOf<Writes[Name]["response"]>(await post(`${url}api/${name}`, body, headers)),
  };
}

/** Moves the leaders of these topics' first partitions until `work` has ended. The pauses grow, so that any machine gets its turn. */
async function whileLeadersMove<T>(topics: string[], work: () => Promise<T>): Promise<T> {
  let isDone = false;
  const moving = (async () => {
    for (let pauseMs = 10; !isDone; pauseMs *= 1.5) {
      for (const topic of topics) await moveLeader(cluster.admin, topic);
      await simulateDelay(pauseMs);
    }
  })();
  try {
    return await work();
  } finally {
    isDone = true;
    await moving;
  }
}

/** The offsets are: 0 delayed, 1 cancelled, 2 to 11 finished, 12 a marker, 13 to 22 finished, and 23 to 25 waiting. */
async function createUsedQueue(name: string): Promise<void> {
  const jobs = (count: number) => Array.from({ length: count }, () => ({ topic: name, value: "finished" }));
  await cluster.admin.createQueue({ name, partitions: 1 });
  await send(cluster, [
    { topic: name, value: "delayed", delayMs: HOUR_MS },
    { topic: name, value: "cancelled" },
  ]);
  await using producer = createTransactionalProducer({ ...cluster.client, transactionalId: name });
  await producer.transaction((transaction) => transaction.send(jobs(10)));
  const at = { topic: name, partition: 0 };
  await until(async () => (await cluster.admin.listOffsets([at], "latest")).get(`${name}-0`) === 13);
  await send(cluster, jobs(10));
  await cluster.admin.cancelJob(name, { ...at, offset: 1 });
  await runDueJobs(cluster, name);
  await send(
    cluster,
    Array.from({ length: 3 }, () => ({ topic: name, value: "waiting" })),
  );
}

it.each<[string, Pick<ResetQuery, "to" | "value">, number, number]>([
  ["earliest", { to: "earliest" }, 21, 0],
  ["past-the-oldest", { to: "offset", value: 1 }, 0, 1],
  ["middle", { to: "offset", value: 7 }, 15, 1],
  ["shift", { to: "shift", value: 7 }, 0, 1],
  ["among-the-waiting", { to: "offset", value: 24 }, 0, 2],
])(
  "a reset of a queue (%s) repeats and skips the jobs that its preview counts",
  async (id, target, repeated, skipped) => {
    const group = `reset-${id}`;
    await createUsedQueue(group);
    const user = await logIn(group, ["group", group, "read"], ["topic", group, "read"]);
    const before = await unfinishedJobs(cluster, group);
    const preview = await user.read("reset-preview", { group, ...target });
    expect(preview.effect).toEqual({ repeated, skipped, isEstimate: false });
    await user.write("reset", { group, ...preview });
    const after = new Set((await unfinishedJobs(cluster, group)).map(({ offset }) => offset));
    expect({
      repeated: (await runDueJobs(cluster, group)).filter((value) => value !== "waiting").length,
      skipped: before.filter(({ offset }) => !after.has(offset)).length,
    }).toEqual({ repeated, skipped });
  },
);

it("the command's dry run counts the same jobs, and a preview expires when jobs finish", async () => {
  const group = "reset-later";
  await createUsedQueue(group);
  const user = await logIn(group, ["group", group, "read"], ["topic", group, "read"]);
  const preview = await user.read("reset-preview", { group, to: "earliest" });
  const args = ["group", "reset-offsets", group, "--all-topics", "--to-earliest"];
  const connection = [
    "--bootstrap",
    String(cluster.client.bootstrap),
    "--command-config",
    join(cluster.data, "security/admin/client.properties"),
  ];
  const { stdout } = await promisify(execFile)(process.execPath, [launcher, ...args, ...connection]);
  expect(stdout).toContain("would run 21 finished jobs again");
  await runDueJobs(cluster, group);
  await expect(user.write("reset", { group, ...preview })).rejects.toThrow("jobs have changed since the preview");
});

it("a change of many jobs needs Read, and changes the previewed jobs while the leader moves", async () => {
  const [group, total] = ["many", 20_000];
  await cluster.admin.createQueue({ name: group, partitions: 2, replicationFactor: 3 });
  const job = (n: number) => ({ topic: group, partition: n % 2, value: `job ${n}.`, delayMs: HOUR_MS });
  await send(
    cluster,
    Array.from({ length: total }, (_, n) => job(n)),
  );
  const user = await logIn("operator", ["group", group, "describe"], ["topic", group, "describe"]);
  const cancelAll = () => user.write("all-jobs", { group, action: "cancel", state: "delayed" });
  await expect(cancelAll()).rejects.toThrow(/^403 .*GROUP_AUTHORIZATION_FAILED/);
  await user.allow(["group", group, "read"]);
  await eventually(() => expect(cancelAll()).rejects.toThrow(/^403 .*TOPIC_AUTHORIZATION_FAILED/));
  await user.allow(["topic", group, "read"]);
  await eventually(() => user.read("jobs", { group }));

  const preview = (state: "waiting" | "delayed", q = "") => user.read("all-jobs-preview", { group, state, q });
  await whileLeadersMove([group], async () => {
    const { count, jobs } = await preview("delayed", "job 4.");
    expect([count, jobs]).toEqual([1, [{ topic: group, partition: 0, offset: 2 }]]);
    await user.write("all-jobs", { group, action: "cancel", state: "delayed", jobs });
  });
  for (const [action, state] of [
    ["run", "delayed"],
    ["cancel", "waiting"],
  ] as const) {
    await whileLeadersMove([group], async () => {
      for (let i = 0; i < 10; i++) expect((await preview(state)).count).toBe(total - 1);
    });
    const { done, running, finished } = await whileLeadersMove([group], () =>
      user.write("all-jobs", { group, action, state }),
    );
    // A cancellation that is repeated for the new leader finds its jobs finished.
    expect([done + finished, running]).toEqual([total - 1, 0]);
    expect((await preview(state)).count).toBe(0);
  }
  expect(await unfinishedJobs(cluster, group)).toEqual([]);
});

it("a change of a schedule needs its permissions, and happens once while leaders move", async () => {
  const [topic, name] = ["digests", "yearly"];
  const log = `schedules.${topic}`;
  const warnings: string[] = [];
  await cluster.admin.createTopic({ name: topic, partitions: 1, replicationFactor: 3 });
  const onWarning = (text: string) => void warnings.push(text);
  await using _instance = await startSchedule({ ...cluster.client, topic, name, cron: "0 0 1 1 *", onWarning });
  const user = await logIn("planner", ["topic", topic, "describe"], ["topic", log, "read"]);
  const change = (action: Writes["schedule"]["request"]["action"]) => user.write("schedule", { topic, name, action });
  const states = async () => (await user.read("schedules", {})).rows.map(({ state }) => state);
  const sentJobs = async () => {
    const read = await cluster.admin.readRecords(
      { topic, partition: 0, offset: 0 },
      { bytesMax: 1e6, isolation: "read_committed" },
    );
    return [...read.records].length;
  };

  await expect(change("pause")).rejects.toThrow(/^403 .*TRANSACTIONAL_ID_AUTHORIZATION_FAILED/);
  await user.allow(["transactional-id", `${log}:${name}`, "write"]);
  await eventually(() => expect(change("remove")).rejects.toThrow(/^403 .*TOPIC_AUTHORIZATION_FAILED/));
  await user.allow(["topic", log, "write"]);
  await eventually(() => change("resume"));
  await expect(change("trigger")).rejects.toThrow(/^403 .*TOPIC_AUTHORIZATION_FAILED/);
  expect([await states(), await recordsOf(cluster, topic)]).toEqual([["active"], []]);
  await user.allow(["topic", topic, "write"]);
  await eventually(() => change("trigger"));

  await whileLeadersMove([topic, log], async () => {
    for (let round = 0; round < 5; round++) {
      await change("pause");
      expect(await states()).toEqual(["paused"]);
      await change("trigger");
      await change("resume");
      expect(await states()).toEqual(["active"]);
    }
  });
  await eventually(async () => expect(await sentJobs()).toBe(6));

  await expect(user.write("delete-topic", { topic, removesSchedules: true })).rejects.toThrow(/^403/);
  expect(await states()).toEqual(["active"]);
  await cluster.admin.deleteTopic(topic);
  await eventually(async () => expect(await states()).toEqual(["orphaned"]));
  await change("remove");
  await until("the instance has stopped", () => warnings.some((text) => text.includes("was removed")));
  expect(await states()).toEqual([]);
});

it("a topic that only has the name of a schedule log has no schedules", async () => {
  await cluster.admin.createTopic({ name: "schedules.trains", partitions: 1 });
  await send(cluster, [{ topic: "schedules.trains", key: "night", value: "22:05" }]);
  expect((await cluster.admin.listSchedules()).map(({ topic }) => topic)).not.toContain("trains");
});

it("the console and moldau consume show only committed records", async () => {
  const topic = "payments";
  await cluster.admin.createTopic({ name: topic, partitions: 1 });
  const user = await logIn("auditor", ["topic", topic, "read"]);
  const valueAt = (offset: number) => user.read("record", { topic, partition: 0, offset, format: "auto" });
  await using producer = createTransactionalProducer({ ...cluster.client, transactionalId: topic });
  const withdrawn = producer.transaction(async (transaction) => {
    await transaction.send({ topic, value: "withdrawn" });
    throw new Error("no");
  });
  await expect(withdrawn).rejects.toThrow("no");
  await producer.transaction((transaction) => transaction.send({ topic, value: "paid" }));
  await producer.transaction(async (transaction) => {
    await transaction.send({ topic, value: "open" });
    // Offsets 1 and 3 are the markers.
    expect(JSON.stringify(await valueAt(2))).toContain("paid");
    for (const offset of [0, 4]) await expect(valueAt(offset)).rejects.toThrow(/^404 .*not committed/);
    const config = join(cluster.data, "security/admin/client.properties");
    const args = ["consume", topic, "-e", "--bootstrap", String(cluster.client.bootstrap), "--command-config", config];
    const { stdout, stderr } = await promisify(execFile)(process.execPath, [launcher, ...args]);
    expect(stdout).toBe("paid\n");
    expect(stderr).toContain("payments-0 is read only up to an open transaction");
  });
});
