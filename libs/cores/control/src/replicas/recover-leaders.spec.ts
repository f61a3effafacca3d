import { atOnce, type NodeId } from "@moldau/base";
import {
  absenceOf,
  bucketClaimRecords,
  ConfigResourceType,
  type MetadataRecord,
  partitionKey,
  record,
  recordLossesOf,
  rewindRecord,
  rewindsOf,
  replicaDoubtsOf,
} from "@moldau/metadata";
import { fenceNode } from "../nodes/heartbeat";
import { type RegistrationRequest, registerNode, unregisterNode } from "../nodes/registration";
import { NodeSessions } from "../nodes/sessions";
import { on, World } from "../testing/world";
import { reassignmentRecord } from "../topics/reassign-partitions";
import { assignReplicasToDirs } from "./assign-directories";
import { type DescribedLog, mostComplete } from "./compare-logs";
import { balanceLeaders, electLeaders } from "./elect-leaders";
import { elrAfterMinIsrChange } from "./eligible-replicas";
import { type BrokerLogs, leaderlessPartitions, recoverLeadersInSteps } from "./recover-leaders";
import { acknowledgeRecordLosses, reportRecordLoss } from "./record-losses";
import { reportRewinds } from "./rewinds";

/** Each digit is a record with its leader epoch, and `|` marks the high watermark. */
function logOf(brokerId: NodeId, text: string, more?: Partial<DescribedLog>): DescribedLog {
  const records = [...text.replace("|", "")].map(Number);
  return {
    brokerId,
    logStartOffset: 0,
    highWatermark: Math.max(0, text.indexOf("|")),
    logEndOffset: records.length,
    epochs: [...new Set(records)].map((epoch) => ({ epoch, startOffset: records.indexOf(epoch) })),
    damagedOffsets: 0,
    sizeBytes: records.length,
    absent: [],
    ...more,
  };
}

describe("the most complete log", () => {
  it.each([
    ["is the longest of one history", ["", "0011", "001"], [0], 1],
    ["has the later epoch if the histories diverge", ["00000", "001"], [], 1],
    ["has the committed records, even with an earlier epoch", ["0011", "000|"], [], 1],
    ["continues an eligible log, even with an earlier epoch", ["0011", "000", "0000"], [1], 2],
    ["has the committed records, even if an eligible log lacks them", ["000", "001|"], [0], 1],
    ["follows an earlier unclean election", ["0000|", "22|"], [], 1],
  ])("%s", (_, texts, eligible, winner) => {
    const logs = texts.map((text, id) => logOf(id, text));
    expect(mostComplete(logs, eligible)?.brokerId).toBe(winner);
    expect(mostComplete(logs.reverse(), eligible)?.brokerId).toBe(winner);
  });

  it("has the least damage among equally long ones, since peers can repair a gap but not an end", () => {
    const damaged = logOf(0, "000", { damagedOffsets: 2 });
    expect(mostComplete([damaged, logOf(1, "000")], [])?.brokerId).toBe(1);
    expect(mostComplete([logOf(1, "00"), damaged], [])?.brokerId).toBe(0);
  });
});

describe("while the rest of an ISR is silent, but not fenced yet", () => {
  const topicOf = ({ image }: World) => image.topicsByName.get("t")!;

  it.each<[string, (world: World) => readonly MetadataRecord[]]>([
    ["balancing", ({ image, settings }) => balanceLeaders(image, settings, { imbalancePercent: 0, limit: 9 }).records],
    ["a change of min.insync.replicas", ({ image, settings }) => elrAfterMinIsrChange(image, settings)],
    [
      "a reassignment",
      (world) => {
        const change = { partition: topicOf(world).partitions[0]!, targetReplicas: [2, 1, 3] };
        return [reassignmentRecord(world.image, world.settings, topicOf(world), change)!];
      },
    ],
  ])("%s elects none of them, and the first that responds leads", (_, decide) => {
    const world = new World({ "min.insync.replicas": "1" });
    world.apply([record("FeatureLevelRecord", { name: "eligible.leader.replicas.version", featureLevel: 1 })]);
    for (const nodeId of [1, 2, 3]) world.node(nodeId);
    world.create({ name: "t", assignments: on([1, 2, 3]) });
    world.apply(fenceNode(world.image, world.settings, 3, { isSilent: () => true }));
    world.apply(decide(world));
    expect(topicOf(world).partitions[0]).toMatchObject({ leader: -1, elr: [1, 2, 3] });

    const silences = { isSilent: (nodeId: NodeId) => nodeId !== 2 };
    const round = { partitions: leaderlessPartitions(world.image), survey: new Map(), isOverdue: false, silences };
    world.decide(atOnce(recoverLeadersInSteps(world.image, world.settings, round)));
    expect(topicOf(world).partitions[0]!.leader).toBe(2);
  });
});

describe.each([
  { minIsr: 1, elr: 1 },
  { minIsr: 2, elr: 1 },
  { minIsr: 3, elr: 1 },
  { minIsr: 2, elr: 0 },
])("after all brokers have failed, with min.insync.replicas $minIsr and ELR version $elr", ({ minIsr, elr }) => {
  let world: World;
  let starts = 0;
  const topic = () => world.image.topicsByName.get("t")!;
  const partition = () => topic().partitions[0]!;
  const outcome = () => `${partition().leader}${partition().leaderRecoveryState ? " unclean" : ""}`;

  function begin(defaults: Record<string, string> = {}, { replicas = [1, 2, 3], isAtOnce = false } = {}): void {
    world = new World({ "min.insync.replicas": String(minIsr), ...defaults });
    world.apply([record("FeatureLevelRecord", { name: "eligible.leader.replicas.version", featureLevel: elr })]);
    for (const nodeId of [1, 2, 3]) start(nodeId, "power failure");
    world.create({ name: "t", assignments: on(replicas) });
    for (const nodeId of [3, 2, 1])
      world.apply(fenceNode(world.image, world.settings, nodeId, { isSilent: () => isAtOnce }));
  }
  beforeEach(() => begin());

  function start(
    nodeId: NodeId,
    after: "clean stop" | "kill" | "power failure",
    more?: Partial<RegistrationRequest>,
  ): void {
    const former = world.image.brokers.get(nodeId);
    const request = {
      nodeId,
      clusterId: "",
      incarnationId: `I${++starts}A`.padStart(22, "A"),
      roles: ["broker"],
      endpoints: [],
      logDirs: [`${nodeId}A`.padStart(22, "D")],
      previousNodeEpoch: after === "power failure" ? -1 : former!.epoch,
      previousIncarnationIds: after === "kill" ? [former!.incarnationId] : [],
      ...more,
    };
    world.decide(registerNode(world.image, world.settings, new NodeSessions(1), request, 0));
    world.unfence(nodeId);
  }

  function surveyOf(...logs: DescribedLog[]): Map<NodeId, BrokerLogs> {
    const key = partitionKey({ topicId: topic().id, partition: 0 });
    const { leaderEpoch } = partition();
    return new Map(
      logs.map((log) => [
        log.brokerId,
        { brokerEpoch: world.image.brokers.get(log.brokerId)!.epoch, logs: new Map([[key, { leaderEpoch, ...log }]]) },
      ]),
    );
  }

  function recover(survey: ReturnType<typeof surveyOf>): string {
    const round = { partitions: leaderlessPartitions(world.image), survey, isOverdue: false };
    const { awaited } = world.decide(atOnce(recoverLeadersInSteps(world.image, world.settings, round)));
    return awaited.size > 0 ? `waits for ${[...awaited].join()}` : outcome();
  }

  it("the last leader leads at once after a clean stop", () => {
    start(1, "clean stop");
    expect(outcome()).toBe("1");
  });

  it.each([
    ["a power failure", "power failure", {}],
    ["a kill", "kill", {}],
    ["the loss of its log", "clean stop", { lostLogs: { shortened: ["t-0"], emptied: [] } }],
  ] as const)("the last leader waits for the others after %s, also if it restarts again", (_, after, more) => {
    start(1, after, more);
    start(1, "clean stop");
    expect(recover(surveyOf(logOf(1, "0")))).toBe("waits for 2,3");
    start(2, "power failure");
    expect(recover(surveyOf(logOf(1, "0"), logOf(2, "00")))).toBe("waits for 3");
    start(3, "power failure");
    recover(surveyOf(logOf(1, "0"), logOf(2, "00"), logOf(3, "000")));
    expect(world.partition("t")).toBe("3/3/");
  });

  it("a replica on another disk is not eligible, even after a clean stop", () => {
    start(1, "clean stop", { logDirs: ["A".padStart(22, "N")] });
    const { isr, elr: eligible, lastKnownElr } = partition();
    expect([...isr, ...eligible, ...lastKnownElr]).not.toContain(1);
  });

  it.each([
    ["kill", "1"],
    ["power failure", "1 unclean"],
  ] as const)("the election after a %s is reported as %s", (after, expected) => {
    for (const nodeId of [1, 2, 3]) start(nodeId, after);
    expect(recover(surveyOf(logOf(1, "00"), logOf(2, "00"), logOf(3, "0")))).toBe(expected);
  });

  it("a response counts only for the incarnation that gave it", () => {
    for (const nodeId of [1, 2, 3]) start(nodeId, "kill");
    const survey = surveyOf(logOf(1, "00"), logOf(2, "0"), logOf(3, "0"));
    start(1, "power failure");
    expect(recover(survey)).toBe("waits for 1");
  });

  it("a broker is not awaited if its log is known to be shorter, and it has not been active since", () => {
    start(3, "power failure");
    world.fence(3);
    const bound = () => ({ absent: [{ brokerId: 3, absence: absenceOf(world.image, 3)!, epoch: 0, offset: 2 }] });
    const outdated = bound();
    world.unfence(3);
    world.fence(3);
    start(1, "kill");
    start(2, "power failure");
    expect(recover(surveyOf(logOf(1, "000", outdated), logOf(2, "0")))).toBe("waits for 3");
    expect(recover(surveyOf(logOf(1, "0", bound()), logOf(2, "0")))).toBe("waits for 3");
    expect(recover(surveyOf(logOf(1, "000", bound()), logOf(2, "0")))).toBe("1");
  });

  it.each(["an unclean election", "unregistering the broker"])("%s ends the wait with the longer log", (remedy) => {
    for (const nodeId of [2, 3]) start(nodeId, "power failure");
    const survey = surveyOf(logOf(2, "0"), logOf(3, "00"));
    expect(recover(survey)).toBe("waits for 1");
    const request = { electionType: 1, topicPartitions: null, timeoutMs: 0 };
    if (remedy === "an unclean election") world.decide(electLeaders(world.image, world.settings, request, survey));
    else world.decide(unregisterNode(world.image, world.settings, 1, { acceptDataLoss: true }));
    expect(recover(survey)).toBe("3 unclean");
  });

  it("unclean.leader.election.enable chooses the longer log of those that run", () => {
    begin({ "unclean.leader.election.enable": "true" });
    for (const nodeId of [1, 2, 3]) start(nodeId, "power failure");
    world.fence(1);
    expect(recover(surveyOf(logOf(2, "0")))).toBe("waits for 1,3");
    expect(recover(surveyOf(logOf(2, "0"), logOf(3, "00")))).toBe("3 unclean");
  });

  const otherDisk = (nodeId: NodeId) => ({ logDirs: [`${nodeId}A`.padStart(22, "N")] });
  function startWithoutVolume(nodeId: NodeId): void {
    start(nodeId, "power failure", otherDisk(nodeId));
    assignDirectory(nodeId);
  }
  function assignDirectory(brokerId: NodeId): void {
    const { epoch: brokerEpoch, logDirs } = world.image.brokers.get(brokerId)!;
    const replicas = [{ topicId: topic().id, partition: 0, directoryId: logDirs[0]! }];
    world.decide(assignReplicasToDirs(world.image, world.settings, { brokerId, brokerEpoch, replicas }));
  }

  describe.each([{ replicas: [1] }, { replicas: [1, 2, 3] }])("with empty directories on $replicas", ({ replicas }) => {
    const emptyLogs = () => replicas.map((id) => logOf(id, ""));

    it("the partition stays offline, also after a restart, until the last leader's volume returns", () => {
      begin({}, { replicas });
      const previousNodeEpoch = world.image.brokers.get(1)!.epoch;
      replicas.forEach(startWithoutVolume);
      for (const nodeId of replicas) start(nodeId, "clean stop", otherDisk(nodeId));
      expect(recover(surveyOf(...emptyLogs()))).toBe("-1");
      start(1, "clean stop", { previousNodeEpoch });
      assignDirectory(1);
      expect(recover(surveyOf(logOf(1, "00|"), ...emptyLogs().slice(1)))).toBe(elr ? "1" : "1 unclean");
    });

    it("an unclean election, requested or enabled, gives up the records", () => {
      begin({}, { replicas });
      replicas.forEach(startWithoutVolume);
      const request = { electionType: 1, topicPartitions: null, timeoutMs: 0 };
      world.decide(electLeaders(world.image, world.settings, request, surveyOf(...emptyLogs())));
      expect(outcome()).toBe("1 unclean");
      begin({ "unclean.leader.election.enable": "true" }, { replicas });
      replicas.forEach(startWithoutVolume);
      expect(recover(surveyOf(...emptyLogs()))).toBe("1 unclean");
    });
  });

  it.each([[[1]], [[1, 2, 3]]])(
    "a checkpoint beyond the logs of %j is an incident until it is acknowledged",
    (replicas) => {
      begin({}, { replicas });
      const lostLogs = { shortened: ["t-0"], emptied: [], committedEnds: [{ log: "t-0", offset: 5 }] };
      start(1, "power failure", { lostLogs });
      // The broker has overwritten its checkpoint by the next start.
      for (const nodeId of replicas) start(nodeId, "power failure");
      expect(recover(surveyOf(...replicas.map((id) => logOf(id, "00"))))).toBe("1 unclean");
      world.decide(reportRecordLoss(world.image, { topicId: topic().id, partition: 0, from: 4, to: 7 }, 0));
      const losses = [{ topic: "t", partition: 0, from: 2, to: 7 }];
      expect(world.decide(acknowledgeRecordLosses(world.image, ["other"]))).toEqual([]);
      expect(world.decide(acknowledgeRecordLosses(world.image, []))).toEqual(losses);
      expect(recordLossesOf(world.image)).toEqual([]);
    },
  );

  it("a loss names every group that had read its records, once", () => {
    begin({});
    const report = (loss: { from: number; to: number; groupId: string }) =>
      world.decide(reportRecordLoss(world.image, { topicId: topic().id, partition: 0, ...loss }, 0));
    const groups = Array.from({ length: 60 }, (_, i) => `${"g".repeat(200)}${i}`);
    for (const groupId of [...groups, ...groups]) report({ from: 2, to: 9, groupId });
    report({ from: 20, to: 30, groupId: "late" });
    const losses = world.decide(acknowledgeRecordLosses(world.image, []));
    expect(losses.map((loss) => loss.groups!.toSorted())).toEqual([groups.toSorted(), ["late"]]);
    report({ from: 2, to: 9, groupId: "next" });
    expect(recordLossesOf(world.image).map((loss) => loss.groups)).toEqual([["next"]]);
  });

  it("a reported loss stores one rewind, unless it is a group's or an election accounts for it", () => {
    begin({});
    const id = { topicId: topic().id, partition: 0 };
    const report = (loss: { from: number; groupId?: string }) =>
      world.decide(reportRecordLoss(world.image, { ...id, to: 9, ...loss }, 1_000));
    report({ from: 2, groupId: "billing" });
    expect(rewindsOf(world.image, id)).toEqual([]);
    report({ from: 4 });
    report({ from: 4 });
    expect(rewindsOf(world.image, id)).toEqual([{ atMs: 1_000, offset: 4, lostEndOffset: 9 }]);
    expect(recordLossesOf(world.image)).toEqual([{ topic: "t", partition: 0, from: 2, to: 9, groups: ["billing"] }]);

    world.apply([rewindRecord(id, { atMs: 2_000, leaderEpoch: 1 })]);
    report({ from: 3 });
    for (const offset of [3, 8]) world.decide(reportRewinds(world.image, [{ ...id, atMs: 2_000, offset }]));
    world.decide(acknowledgeRecordLosses(world.image, []));
    expect(rewindsOf(world.image, id).slice(1)).toEqual([{ atMs: 2_000, leaderEpoch: 1, offset: 3 }]);
  });

  describe("with a bucket", () => {
    const lostLogs = { shortened: [], emptied: ["t-0"], committedEnds: [{ log: "t-0", offset: 5 }] };
    const emptyLogs = () => surveyOf(...[1, 2, 3].map((id) => logOf(id, "")));
    function beginWithBucket(defaults: Record<string, string>): void {
      begin(defaults);
      world.apply(bucketClaimRecords({ generation: 0, id: "claim" }));
    }

    it.each([{}, { "remote.storage.enable": "true" }, { "cleanup.policy": "compact" }] as Record<string, string>[])(
      "a partition with %j continues from it if its logs were removed, but waits for missing volumes",
      (defaults) => {
        beginWithBucket(defaults);
        for (const nodeId of [1, 2, 3]) start(nodeId, "clean stop", { lostLogs });
        expect(recover(emptyLogs())).toBe("1 unclean");
        const doubts = replicaDoubtsOf(world.image, { topicId: topic().id, partition: 0 });
        expect([[...doubts], recordLossesOf(world.image)]).toEqual([[[1, { committedEnd: 5 }]], []]);
        beginWithBucket(defaults);
        [1, 2, 3].forEach(startWithoutVolume);
        expect(recover(emptyLogs())).toBe("-1");
      },
    );

    it("a partition that is not in the bucket waits, and its loss is an incident", () => {
      beginWithBucket({});
      const resource = { resourceType: ConfigResourceType.TOPIC, resourceName: "t" };
      world.apply([record("ConfigRecord", { ...resource, name: "remote.storage.enable", value: "false" })]);
      for (const nodeId of [1, 2, 3]) start(nodeId, "clean stop", { lostLogs });
      expect(recover(emptyLogs())).toBe("-1");
      const request = { electionType: 1, topicPartitions: null, timeoutMs: 0 };
      world.decide(electLeaders(world.image, world.settings, request, emptyLogs()));
      expect(recordLossesOf(world.image)).toEqual([{ topic: "t", partition: 0, from: 0, to: 5 }]);
    });
  });

  it("an aborted transaction is an incident of its own", () => {
    const at = { topicId: topic().id, partition: 0 };
    for (const isAborted of [true, undefined, true])
      world.decide(reportRecordLoss(world.image, { ...at, from: 2, to: 7, isAborted }, 0));
    expect(recordLossesOf(world.image).map(({ isAborted }) => isAborted)).toEqual([true, undefined]);
  });

  it("a shortened log is no incident if another replica has its records", () => {
    const lostLogs = { shortened: ["t-0"], emptied: [], committedEnds: [{ log: "t-0", offset: 3 }] };
    for (const nodeId of [1, 2, 3]) start(nodeId, "power failure", nodeId === 1 ? { lostLogs } : {});
    recover(surveyOf(logOf(1, "0"), logOf(2, "000"), logOf(3, "00")));
    expect([partition().leader, recordLossesOf(world.image)]).toEqual([2, []]);
  });

  function acceptTwoWitnesses(): void {
    const setting = { name: "moldau.election.witnesses", value: "2" };
    world.apply([record("ConfigRecord", { resourceType: ConfigResourceType.BROKER, resourceName: "", ...setting })]);
  }

  it.each([
    ["two killed replicas elect the longer one", "kill", {}, "0|", "3"],
    ["a power failure leaves no witness", "power failure", {}, "0|", "waits for 1"],
    ["a copy of a directory is no witness", "kill", { hasCopiedDirs: true }, "0|", "waits for 1"],
    ["a log that lacks committed records is no witness", "kill", {}, "", "waits for 1"],
  ] as const)("if they failed at once, %s", (_, after, more, log, expected) => {
    begin({}, { isAtOnce: true });
    start(2, after, more);
    start(3, "kill");
    // Both may be reverted snapshots, so by default the partition waits for the replica that may be intact.
    expect(recover(surveyOf(logOf(2, log), logOf(3, "0|0")))).toBe("waits for 1");
    acceptTwoWitnesses();
    expect(recover(surveyOf(logOf(2, log), logOf(3, "0|0")))).toBe(elr ? expected : "waits for 1");
    if (partition().leader >= 0 && minIsr === 1) expect(partition().elr).toEqual([]);
  });

  it("a replica is no witness if records could be committed without it", () => {
    acceptTwoWitnesses();
    for (const nodeId of [2, 3]) start(nodeId, "kill");
    expect(recover(surveyOf(logOf(2, "0"), logOf(3, "0")))).toBe(minIsr === 3 ? "2" : "waits for 1");
  });
});
