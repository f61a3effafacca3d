import {
  ConfigResourceType,
  earlierTopicsLackingReplicas,
  GROUP_METADATA_TOPIC,
  record,
  replicationFactorOf,
  storedDocuments,
} from "@moldau/metadata";
import { incrementalAlterConfigs } from "../configuration/alter-configs";
import type { ControlSettings } from "../configuration/settings";
import { followConfiguredMinIsr, MIN_ISR } from "../replicas/eligible-replicas";
import { World } from "../testing/world";
import { createTopics } from "./create-topics";
import { adoptEarlierTopics, hasTopicsToGrow, wantedReplicas } from "./default-replication";
import { deleteTopics } from "./delete-topics";
import { alterPartitionReassignments } from "./reassign-partitions";

let world: World;
let settings: ControlSettings;

function begin(brokers: number, given: Partial<ControlSettings> = {}): void {
  world = new World();
  settings = { ...world.settings, defaultReplicationFactor: undefined, ...given };
  world.apply([record("FeatureLevelRecord", { name: "eligible.leader.replicas.version", featureLevel: 1 })]);
  for (let id = 1; id <= brokers; id++) world.node(id);
}

function create(name: string, replicationFactor = -1): void {
  const topics = [{ name, numPartitions: 1, replicationFactor, assignments: [], configs: [] }];
  world.decide(createTopics({ ...world.context, settings }, { topics, timeoutMs: 0, validateOnly: false }));
}

const topic = (name: string) => world.image.topicsByName.get(name)!;
const wanted = (name: string) => wantedReplicas(world.image, settings)(topic(name));

describe("the default replication factor", () => {
  it.each([
    [1, 1],
    [2, 2],
    [3, 3],
    [5, 3],
  ])("is, with %i brokers, %i", (brokers, factor) => {
    begin(brokers);
    create("t");
    expect(replicationFactorOf(topic("t"))).toBe(factor);
    expect(hasTopicsToGrow(world.image, settings)).toBe(false);
  });

  it("counts brokers that are down, and needs two of three replicas in sync", () => {
    begin(3);
    world.fence(3);
    create("t");
    world.fence(2);
    expect(world.partition("t")).toBe("1/1/2");
  });

  it("grows with the cluster, unless a request or a setting has given it", () => {
    begin(1);
    create("unset");
    create("requested", 1);
    settings = { ...settings, defaultReplicationFactor: 1 };
    create("configured");
    create(GROUP_METADATA_TOPIC);
    for (const id of [2, 3, 4]) world.node(id);
    const all = ["unset", "requested", "configured", GROUP_METADATA_TOPIC];
    expect(all.map(wanted)).toEqual([1, 0, 0, 3]);
    settings = { ...settings, defaultReplicationFactor: undefined };
    expect(all.map(wanted)).toEqual([3, 0, 0, 3]);
  });

  it("stops growing when an administrator chooses the replicas, and leaves nothing after a deletion", () => {
    begin(2);
    for (const name of ["chosen", "deleted"]) create(name);
    const topics = [{ name: "chosen", partitions: [{ partitionIndex: 0, replicas: [1] }] }];
    world.decide(
      alterPartitionReassignments(world.image, settings, { topics, timeoutMs: 0, allowReplicationFactorChange: true }),
    );
    world.decide(
      deleteTopics(world.image, settings, { topics: [], topicNames: ["deleted"], timeoutMs: 0 }, world.admit),
    );
    expect(storedDocuments.growingTopic.ids(world.image)).toEqual([]);
  });

  it("after an upgrade, grows internal topics and names the others until a setting accepts them", () => {
    begin(3, { fixedInternalTopics: ["__transaction_state"] });
    const earlier = [GROUP_METADATA_TOPIC, "__transaction_state", "old"];
    for (const name of earlier) create(name, 1);
    world.apply(adoptEarlierTopics(world.image, settings));
    create("new", 1);
    expect(adoptEarlierTopics(world.image, settings)).toEqual([]);
    expect(earlier.map(wanted)).toEqual([3, 0, 0]);
    expect(earlierTopicsLackingReplicas(world.image)).toEqual([topic("old")]);
    world.apply(adoptEarlierTopics(world.image, { defaultReplicationFactor: 1 }));
    expect(earlierTopicsLackingReplicas(world.image)).toEqual([]);
  });
});

describe("the cluster's min.insync.replicas", () => {
  const resource = { resourceType: ConfigResourceType.BROKER, resourceName: "" };
  function follow(ofController: string | undefined, ...ofBrokers: number[]): string | undefined {
    const topicDefaults = new Map(ofController === undefined ? [] : [[MIN_ISR, ofController]]);
    world.apply(followConfiguredMinIsr(world.image, { topicDefaults }, ofBrokers));
    expect(followConfiguredMinIsr(world.image, { topicDefaults }, ofBrokers)).toEqual([]);
    return world.image.configs(ConfigResourceType.BROKER, "").get(MIN_ISR);
  }
  beforeEach(() => begin(3));

  it("follows the files", () => {
    expect([follow(undefined), follow("3", 1), follow("1"), follow(undefined, 3, 2), follow(undefined)]).toEqual([
      undefined,
      "3",
      "1",
      "2",
      undefined,
    ]);
  });

  it("stays as a client has set it, even to the value of the file", () => {
    follow("1");
    const resources = [{ ...resource, configs: [{ name: MIN_ISR, configOperation: 0, value: "1" }] }];
    world.decide(incrementalAlterConfigs(world.image, settings, { resources, validateOnly: false }));
    expect([follow("2"), follow(undefined)]).toEqual(["1", "1"]);
  });

  it.each([
    ["1", undefined, undefined],
    ["1", "2", "2"],
    ["2", undefined, "2"],
    ["3", "2", "3"],
  ])("that an earlier release has stored as %s becomes, with %s in the file, %s", (value, ofFile, expected) => {
    world.apply([record("ConfigRecord", { ...resource, name: MIN_ISR, value })]);
    expect(follow(ofFile)).toBe(expected);
  });

  it("ends the eligibility of absent replicas when it is lowered", () => {
    create("t");
    for (const id of [3, 2]) world.fence(id);
    follow("1");
    expect(world.partition("t")).toBe("1/1/");
  });
});
