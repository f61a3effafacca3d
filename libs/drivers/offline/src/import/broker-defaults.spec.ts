import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ConfigResourceType, imageOf, record } from "@moldau/metadata";
import { brokerDefaultsOf } from "./broker-defaults";

const folder = mkdtempSync(join(tmpdir(), "moldau-defaults-"));
afterAll(() => rmSync(folder, { recursive: true }));

function defaultsOf(text: string | undefined, dynamic: Record<string, string> = {}): Record<string, string> {
  const file = join(folder, "server.properties");
  writeFileSync(file, text ?? "");
  const records = Object.entries(dynamic).map(([name, value]) =>
    record("ConfigRecord", { resourceType: ConfigResourceType.BROKER, resourceName: "", name, value }),
  );
  return Object.fromEntries(brokerDefaultsOf(imageOf(records, { offset: 0, epoch: 0 }), text && file).defaults);
}

it.each([
  [undefined, { "log.retention.ms": "-1" }],
  ["process.roles=broker\nunknown.key=1", {}],
  ["log.retention.hours=-1", { "log.retention.ms": "-1" }],
  ["log.retention.hours=1\nlog.retention.minutes = 2 ", { "log.retention.ms": "120000" }],
  ["log.cleanup.policy=compact", { "log.cleanup.policy": "compact" }],
])("derives the defaults from %j", (text, expected) => expect(defaultsOf(text)).toEqual(expected));

it("lets Kafka's dynamic defaults take precedence", () => {
  expect(defaultsOf("log.retention.hours=1", { "log.retention.ms": "5" })).toEqual({});
  expect(defaultsOf(undefined, { "log.retention.ms": "5", "log.cleanup.policy": "delete" })).toEqual({});
});

it.each(["bootstrap.servers=kafka:9092", "process.roles=controller\nlog.dirs=/data", "log.retention.hours=long"])(
  "rejects %j",
  (text) => expect(() => defaultsOf(text)).toThrow(/server\.properties/),
);
