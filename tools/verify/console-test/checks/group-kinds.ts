// Share groups and streams groups.
import assert from "node:assert/strict";
import { createShareConsumer, type ShareRecord } from "@moldau/client";
import { calls } from "../../../../libs/sdk/client/src/calls";
import { Cluster as Connections } from "../../../../libs/sdk/client/src/cluster";
import { until } from "../../../support/cluster";
import type { Tester } from "../browser";
import { MARKUP, recordsOf, send, textOf } from "../data/records";
import type { Cluster } from "../programs";

export async function checkGroupKinds(tester: Tester, cluster: Cluster): Promise<void> {
  await checkQueue(tester, cluster);
  await checkStreams(tester, cluster);
}

async function checkQueue(tester: Tester, cluster: Cluster): Promise<void> {
  const { admin } = cluster;
  const [topic, letters, groupId] = ["jobs", "dlq.jobs", `mailers ${MARKUP}`];
  const path = `groups/${encodeURIComponent(groupId)}`;
  await admin.createTopic({ name: topic, partitions: 1 });
  await admin.createTopic({ name: letters, partitions: 1, configs: { "errors.deadletterqueue.group.enable": "true" } });
  await admin.alterConfigs(
    { type: "group", name: groupId },
    { "share.auto.offset.reset": "earliest", "errors.deadletterqueue.topic.name": letters },
  );
  const add = (...values: string[]) =>
    send(
      cluster,
      values.map((value) => ({ topic, value, timestampMs: Date.now() - 10 * 60_000 })),
    );
  const member = createShareConsumer({ ...cluster.client, groupId, clientId: "mailer-1", renewLocks: true });

  await tester.check("a share group shows its jobs and its members", async () => {
    await add("a", "b", "c", "d", "e");
    await member.subscribe([topic]);
    let jobs: ShareRecord[] = [];
    await until("the member has jobs", async () => (jobs = await member.poll(500, 5)).length > 0);
    member.acknowledge(jobs[0]!, "reject");
    member.acknowledge(jobs[1]!, "reject");
    await member.commit();
    await add("f", "g", "h", "i");
    await tester.open(cluster, "groups");
    await tester.sees(/^share$/, tester.rows.filter({ hasText: "mailers" }));
    await tester.open(cluster, path);
    await tester.seesFacts({ Waiting: "4", Running: "3", Failed: "2", Members: "1", "Oldest job": /^1\d min$/ });
    await tester.look("queue");
    await tester.open(cluster, `${path}/members`);
    await tester.sees("mailer-1");
    await tester.open(cluster, `topics/${topic}/consumers`);
    await tester.sees("mailers");
  });

  await tester.check("a share group's failed jobs are replayed", async () => {
    await tester.open(cluster, path);
    await tester.press("Replay dead letters");
    await tester.press("Replay 2 records");
    await tester.sees("Replayed 2 records");
    await tester.page.keyboard.press("Escape");
    await tester.seesFacts({ Failed: "0" });
    assert.deepEqual(
      (await recordsOf(cluster, topic)).slice(9).map(({ value }) => textOf(value)),
      ["a", "b"],
    );
  });

  await tester.check("a share group's jobs are listed, made due and cancelled", async () => {
    await member.close();
    await send(cluster, [{ topic, value: `later ${MARKUP}`, delayMs: 3_600_000 }]);
    await tester.open(cluster, `${path}/jobs?state=delayed`);
    await tester.sees("jobs:0:11");
    await tester.look("jobs");
    await tester.press("Run now");
    await tester.submit("Run now");
    await tester.sees("The group has no delayed jobs.");
    await tester.open(cluster, `${path}/jobs?q=later`);
    await tester.press("Cancel job");
    await tester.submit("Cancel job");
    await tester.sees("No jobs contain");
  });
  await member.close();

  await tester.check("a job is found by its id, and all jobs of a state are changed", async () => {
    const reminders = ["first", `second ${MARKUP}`].map((jobId) => ({ topic, jobId, value: "reminder" }));
    const delay = () =>
      send(
        cluster,
        reminders.map((job) => ({ deduplicationMs: 0, delayMs: 3_600_000, ...job })),
      );
    await delay();
    await tester.open(cluster, `${path}/jobs?state=delayed`);
    await tester.sees("jobs:0:12");
    await tester.look("delayed-jobs");
    await tester.page.getByLabel("Find a job by its id").fill(reminders[1]!.jobId);
    await until("one job is listed", async () => (await tester.rows.count()) === 1);
    await tester.sees("jobs:0:13");
    const changeAll = async (label: string, action: string) => {
      await tester.open(cluster, `${path}/jobs?state=delayed`);
      await tester.press(label);
      await tester.press(action);
      await tester.sees("The group has no delayed jobs.");
    };
    await changeAll("Cancel all", "Cancel 2 jobs");
    await delay();
    await changeAll("Run all now", "Run 2 jobs now");
    const jobs = await admin.listJobs(groupId, { jobIds: ["first"] });
    assert.deepEqual(
      jobs.map(({ offset, state }) => ({ offset, state })),
      [{ offset: 14, state: "waiting" }],
    );
  });

  await tester.check("a share group is reset", async () => {
    await tester.open(cluster, path);
    await tester.seesFacts({ Members: "0" });
    await tester.press("Reset offsets");
    await tester.dialog.getByLabel("Move to").selectOption("latest");
    await tester.press("Preview");
    await tester.submit("Reset 1 offset");
    await tester.seesFacts({ Waiting: "0" });
    assert.equal((await admin.describeShareGroupOffsets(groupId))[0]!.startOffset, 16);
  });
}

function checkStreams(tester: Tester, cluster: Cluster): Promise<void> {
  const groupId = "order-totals";
  return tester.check("a streams group shows its tasks, its topology and its lag", async () => {
    const connections = new Connections(cluster.client);
    const member = { groupId, memberId: "thread-1", memberEpoch: 0 };
    const subtopology = {
      subtopologyId: "0",
      sourceTopics: ["payments"],
      stateChangelogTopics: [{ name: `${groupId}-store-changelog` }],
    };
    const joining = {
      rebalanceTimeoutMs: 60_000,
      processId: MARKUP,
      topology: { epoch: 0, subtopologies: [subtopology] },
      activeTasks: [],
      standbyTasks: [],
      warmupTasks: [],
    };
    await until("the member has tasks", async () => {
      const request = { ...member, ...(member.memberEpoch === 0 && joining) };
      const response = await connections.withCoordinator(groupId, (ask) => ask(calls.streamsGroupHeartbeat, request));
      assert.equal(response.errorCode, 0, response.errorMessage ?? "");
      member.memberEpoch = response.memberEpoch;
      return Boolean(response.activeTasks?.length);
    }).finally(() => connections.close());
    await tester.open(cluster, `groups/${groupId}/members`);
    await tester.sees("active 0_0, 0_1, 0_2");
    await tester.seesFacts({ Protocol: /^streams/, Lag: /^[1-9]/ });
    await tester.look("streams group");
    await tester.open(cluster, `groups/${groupId}/topology`);
    await tester.sees(`${groupId}-store-changelog`);
    await tester.look("streams topology");
    await tester.open(cluster, "topics/payments/consumers");
    await tester.sees(/^streams$/, tester.rows.filter({ hasText: groupId }));
  });
}
