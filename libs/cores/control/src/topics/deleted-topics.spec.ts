import { bucketClaimRecords, ConfigResourceType, record, retainedTopicsOf } from "@moldau/metadata";
import { World } from "../testing/world";
import { retainDeletedTopics } from "./deleted-topics";

it.each([
  ["true", ["t"]],
  ["True", ["t"]],
  ["False", []],
])("retains a deleted topic according to remote.storage.enable=%s", (value, names) => {
  const world = new World();
  world.node(1);
  world.apply(bucketClaimRecords({ generation: 0, id: "claim" }));
  world.create({ name: "t" });
  world.apply([
    record("ConfigRecord", {
      resourceType: ConfigResourceType.TOPIC,
      resourceName: "t",
      name: "remote.storage.enable",
      value,
    }),
  ]);
  const removal = record("RemoveTopicRecord", { topicId: world.image.topicsByName.get("t")!.id });
  const settings = { ...world.settings, deletedTopicRetentionMs: 60_000 };
  world.apply([...retainDeletedTopics(world.image, [removal], { settings, nowMs: 0 }), removal]);
  expect(retainedTopicsOf(world.image).map(({ name }) => name)).toEqual(names);
});
