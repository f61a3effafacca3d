import { loadConfig, settingsForOtherRoles, sharedSettingsOf } from "@moldau/config";
import { quietPeriod } from "@moldau/e2e-support";
import { emptyImage, imageOf, storedDocuments } from "@moldau/metadata";
import { inheritSettings } from "./inherit-settings";

const configOf = (settings: Record<string, string>) =>
  loadConfig({ overrides: new Map(Object.entries({ "moldau.settings.from.controllers": "true", ...settings })) });
const imageWith = (shared: Record<string, string>) =>
  imageOf(storedDocuments.sharedSettings.byKey.records(emptyImage(), shared), { offset: 0, epoch: 1 });

function gateway(settings: Record<string, string> = {}) {
  const listeners: (() => void)[] = [];
  const state = { isStopping: false, warnings: [] as unknown[] };
  const observer = {
    image: emptyImage(),
    caughtUp: false,
    subscribe: (listener: unknown) => (listeners.push(listener as () => void), () => undefined),
  };
  const log = { info: () => undefined, warn: (fields: unknown) => void state.warnings.push(fields) };
  const own = configOf({ "process.roles": "gateway", ...settings });
  const config = inheritSettings(own, { observer, log, isStopping: () => state.isStopping });
  const publish = (shared: Record<string, string>, { caughtUp = true } = {}) => {
    Object.assign(observer, { image: imageWith(shared), caughtUp });
    for (const listener of listeners) listener();
  };
  return { config, publish, state };
}

it("a controller passes on the keys of other roles, and warns of those that it cannot pass on", () => {
  const given = configOf({
    "process.roles": "controller",
    "log.retention.hours": "5",
    "num.partitions": "3",
    "broker.rack": "a",
    "log.dirs": "/data",
    "moldau.log.level": "warn",
    "ssl.keystore.password": "secret",
  }).given();
  expect(sharedSettingsOf(given)).toEqual({ "log.retention.hours": "5" });
  expect(settingsForOtherRoles(given, ["controller"]).map((text) => text.split(" ")[0])).toEqual([
    "broker.rack",
    "ssl.keystore.password",
  ]);
  expect(sharedSettingsOf(new Map([["log.retention.hours", "5"]]))).toBeUndefined();
});

it("takes the current settings below the node's own, and reports later changes of those that it reads", async () => {
  const { config, publish, state } = gateway({ "max.connections": "7" });
  publish({ "offsets.topic.num.partitions": "1" }, { caughtUp: false });
  await quietPeriod(100);
  const shared = {
    "offsets.topic.num.partitions": "2",
    "max.connections": "9",
    "of.a.later.release": "x",
    "log.dirs": "/x",
  };
  publish(shared);
  expect(Object.fromEntries((await config)!.given())).toEqual({
    "moldau.settings.from.controllers": "true",
    "process.roles": "gateway",
    "offsets.topic.num.partitions": "2",
    "max.connections": "7",
  });
  publish({ ...shared, "max.connections": "8", "log.retention.hours": "1" });
  publish({ "auto.create.topics.enable": "false" });
  expect(state.warnings).toEqual([{ keys: ["offsets.topic.num.partitions", "auto.create.topics.enable"] }]);
});

it("checks a listener's security with the controllers' settings", async () => {
  const [complete, incomplete] = [1, 2].map(() => gateway({ listeners: "SASL_PLAINTEXT://127.0.0.1:9092" }));
  complete!.publish({ "sasl.enabled.mechanisms": "SCRAM-SHA-512" });
  expect((await complete!.config)!.list("sasl.enabled.mechanisms")).toEqual(["SCRAM-SHA-512"]);
  incomplete!.publish({});
  await expect(incomplete!.config).rejects.toThrow("sasl.enabled.mechanisms");
});

it("ends its wait when the node stops", async () => {
  const { config, state } = gateway();
  state.isStopping = true;
  expect(await config).toBeUndefined();
});
