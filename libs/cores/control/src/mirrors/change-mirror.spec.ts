import { KafkaError } from "@moldau/base";
import {
  firstOwnProducerId,
  type MirrorChange,
  mirroredTopicOf,
  mirrorsOf,
  mirrorSourceOf,
  standbysOf,
  storedDocuments,
} from "@moldau/metadata";
import { World } from "../testing/world";
import { changeMirror } from "./change-mirror";

const options = {
  topics: ["*"],
  excludedTopics: [],
  groups: [],
  excludedGroups: [],
  copiesAcls: false,
  schemaTopic: null,
  bytesPerSecondMax: null,
};
const source = { bootstrap: ["a:1"], files: { store: "🔑".repeat(20_000) } };
const create: MirrorChange = { kind: "create", source, sourceClusterId: "other", options, isFailback: false };
const topic = { name: "t", sourceTopicId: "S".repeat(22), replicationFactor: 3, leaderEpochs: [40], configs: {} };

let world: World;
const change = (what: MirrorChange) =>
  world.decide(changeMirror({ ...world.context, nowMs: 1, compileNamePattern: () => "is unused" }, "m", what));
const mirror = () => mirrorsOf(world.image).get("m")!;
const local = () => world.image.topicsByName.get("t")!;
const ref = () => ({ topicId: local().id, partition: 0 });

function promote(): string {
  change({ kind: "promote", quietMs: 0, isForced: false });
  return mirror().promotion!.id;
}

beforeEach(() => {
  world = new World();
  world.node(1);
  change(create);
  change({ kind: "add-topic", topic });
});

it("moves the producer ids once, and stores long settings whole", () => {
  const first = firstOwnProducerId(world.image);
  expect(first).toBeGreaterThanOrEqual(2 ** 40);
  expect(world.image.producerIds.nextProducerId).toBe(first);
  expect(change(create).errorCode).toBe(KafkaError.NONE);
  expect(firstOwnProducerId(world.image)).toBe(first);
  expect(mirrorSourceOf(world.image, "m")).toEqual(source);
  expect(change({ ...create, sourceClusterId: "third" }).errorCode).toBe(KafkaError.DUPLICATE_RESOURCE);
});

it("keeps the leader epoch above the source's", () => {
  const epochAfter = (epoch: number) => {
    change({ kind: "raise-epochs", partitions: [{ ...ref(), epoch }] });
    return local().partitions[0]!.leaderEpoch;
  };
  expect([epochAfter(49), epochAfter(50), epochAfter(7)]).toEqual([50, 60, 60]);
  expect(world.partition("t")).toBe("1/1/");
});

it("rejects the steps of a promotion that was declined", () => {
  change({ kind: "cutover" });
  const promotionId = promote();
  change({ kind: "drain", promotionId });
  expect(change({ kind: "add-topic", topic: { ...topic, name: "late" } }).errorCode).toBe(
    KafkaError.INVALID_UPDATE_VERSION,
  );
  change({ kind: "decline", promotionId, reasons: ["Too slow."] });
  expect(change({ kind: "take-over", promotionId, pauseMs: 1 }).errorCode).toBe(KafkaError.INVALID_UPDATE_VERSION);
  expect(mirror()).toMatchObject({ phase: "forwarding", promotion: { state: "declined", reasons: ["Too slow."] } });
});

it("does not take over a partition that has stopped during the drain", () => {
  const promotionId = promote();
  change({ kind: "drain", promotionId });
  change({ kind: "stop", partitions: [{ ...ref(), stop: { kind: "diverged", message: "" } }] });
  expect(change({ kind: "take-over", promotionId, pauseMs: 1 }).errorCode).toBe(KafkaError.POLICY_VIOLATION);
  expect(mirroredTopicOf(world.image, local().id)!.state).toBe("copying");
});

it("repeats a failover without a second seal, and leaves only the topic when it is deleted", () => {
  change({ kind: "failover" });
  const sealing = mirroredTopicOf(world.image, local().id);
  change({ kind: "failover" });
  expect(mirroredTopicOf(world.image, local().id)).toEqual({ ...sealing, state: "sealing" });
  expect(change({ kind: "delete", deletesTopics: true }).errorMessage).toMatch(/not completed the takeover/);
  const handover = {
    endOffset: 0,
    lastEpoch: -1,
    stableOffset: 0,
    abortedProducerIds: [],
    sourceEndOffset: 0,
    lagSeconds: 0,
  };
  change({ kind: "own-topic", topicId: local().id, handovers: [handover] });
  change({ kind: "delete", deletesTopics: true });
  const stored = [...world.image.configuredResources()].filter(({ type }) => type === storedDocuments.mirrors.type);
  expect([local().name, stored.map(({ name }) => name)]).toEqual(["t", ["producer-ids"]]);
});

describe("the standbys of this cluster", () => {
  const configs = () => world.image.topicsByName.get("_moldau-connect-configs")!.id;
  const standbys = () => standbysOf(world.image, configs());
  const term = () => storedDocuments.connectorWriters.term.read(world.image, configs());
  const report = (state: "following" | "taken-over" | "deleted", { clusterId = "b", confirms = 0 } = {}) =>
    change({
      kind: "standby-report",
      report: { clusterId, mirror: "site", topicId: configs(), state, primaryWaits: false, confirms },
    });

  beforeEach(() => {
    change({ kind: "add-topic", topic: { ...topic, name: "_moldau-connect-configs" } });
    report("following");
  });

  it("cannot confirm a question before it is asked", () => {
    report("following", { confirms: 9 });
    for (let i = 0; i < 2; i++) change({ kind: "ask-standbys", topicId: configs() });
    expect(standbys()).toMatchObject([{ confirmed: 0 }]);
    report("following", { confirms: 9 });
    expect(standbys()).toMatchObject([{ confirmed: 1 }]);
  });

  it("are replaced by a new term at the end of a rehearsal", () => {
    report("taken-over");
    expect([standbys(), term()]).toMatchObject([[{ hasTakenOver: true }], undefined]);
    report("following");
    expect([standbys(), term()]).toMatchObject([[{ hasTakenOver: false }], { replaces: ["b"] }]);
  });

  it.each([
    [{ kind: "forget-standbys" }, "b"],
    [{ kind: "failover" }, "other"],
  ] as const)("stay forgotten after %j, although their ended mirrors report", (what, replaced) => {
    report("taken-over");
    change(what);
    report("taken-over");
    expect([standbys(), term()]).toMatchObject([[], { replaces: [replaced] }]);
  });

  it("are limited, and leave with their mirrors", () => {
    for (let i = 1; i < 16; i++) report("following", { clusterId: `c${i}` });
    expect(report("following", { clusterId: "last" }).errorMessage).toContain("forget-standby");
    report("deleted");
    expect(report("following", { clusterId: "last" }).errorCode).toBe(KafkaError.NONE);
  });
});
