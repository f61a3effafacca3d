import { shareGroupConfigOf } from "@moldau/config-keys";
import { loadConfig } from "./load-config";

const node = { "process.roles": "broker", "node.id": "1", "controller.quorum.voters": "2@127.0.0.1:1" };
const config = loadConfig({ overrides: new Map(Object.entries({ ...node, "group.share.delivery.count.limit": "7" })) });
const settingsOf = (values: Record<string, string>) =>
  shareGroupConfigOf({ configs: () => new Map(Object.entries(values)) }, config, "jobs");

it("a group's key takes precedence over the node's", () => {
  expect(settingsOf({})).toMatchObject({ deliveryCountLimit: 7, retryBackoff: undefined, deadLetters: undefined });
  expect(settingsOf({ "share.delivery.count.limit": "3" }).deliveryCountLimit).toBe(3);
  expect(settingsOf({ "moldau.share.single.attempt": "true" }).deliveryCountLimit).toBe(1);
});

it.each([
  ["by_duration:P1DT2H3M4.5S", { to: "by_duration", durationMs: 93_784_500 }],
  ["by_duration:P1Y", { to: "latest" }],
])("the stored reset strategy %s", (value, expected) => {
  expect(settingsOf({ "share.auto.offset.reset": value }).autoOffsetReset).toEqual(expected);
});
