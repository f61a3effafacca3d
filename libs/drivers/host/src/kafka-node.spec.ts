import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { loadConfig } from "@moldau/config";
import { refuseDataOfKafka } from "./kafka-data";
import { isOfKafka, nodeOfKafka } from "./kafka-node";
import { nameOfQuorumListener } from "./parse-listeners";

const load = (settings: Record<string, string>) =>
  loadConfig({ overrides: new Map(Object.entries({ "node.id": "1", "log.dirs": "/none", ...settings })) });
const controllers = { "controller.listener.names": "CONTROLLER" };
const combined = {
  "process.roles": "broker,controller",
  listeners: "PLAINTEXT://:9092,CONTROLLER://:9093",
  ...controllers,
};

it.each([
  ["broker,controller", "PLAINTEXT://:9092,CONTROLLER://:9093", true],
  ["broker", "PLAINTEXT://:9092", true],
  ["controller", "CONTROLLER://:9093", true],
  ["controller,broker", "PLAINTEXT://:9092,RPC://:19092", false],
  ["broker,gateway", "PLAINTEXT://:9092", false],
  ["coordinator", "", false],
])("tells whose roles %s with %s are", (roles, listeners, kafkas) => {
  const map = "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT";
  const config = load({ "process.roles": roles, listeners, "listener.security.protocol.map": map });
  expect(isOfKafka(config)).toBe(kafkas);
});

it("gives a broker the roles that serve clients, and shares the inter-broker listener", () => {
  const config = nodeOfKafka(
    load({
      "process.roles": "broker",
      listeners: "OUT://:9092,IN-HOUSE://:9091",
      "advertised.listeners": "OUT://kafka.example:9092,IN-HOUSE://b1:9091",
      "listener.security.protocol.map": "OUT:PLAINTEXT,IN-HOUSE:PLAINTEXT",
      "inter.broker.listener.name": "IN-HOUSE",
      "controller.quorum.voters": "7@c:9093",
      ...controllers,
    }),
  );
  expect(config.list("process.roles")).toEqual(["broker", "coordinator", "gateway"]);
  expect(config.list("listeners")).toEqual(["OUT://:9092", "IN-HOUSE://:9091", "RPC://:9091"]);
  expect(config.list("advertised.listeners")[2]).toBe("RPC://b1:9091");
});

it("lets controllers reach each other where controller.quorum.voters says", () => {
  const config = nodeOfKafka(load({ ...combined, "controller.quorum.voters": "1@kafka-1:9093,2@kafka-2:9093" }));
  expect(config.list("process.roles")).toEqual(["broker", "controller", "coordinator", "gateway"]);
  expect(config.list("listeners")[2]).toBe("RPC://:9093");
  expect(config.list("advertised.listeners")).toEqual(["RPC://kafka-1:9093"]);
});

it("begins a cluster where a controller knows no other one", () => {
  const initial = (servers: string) => {
    const config = nodeOfKafka(load({ ...combined, "controller.quorum.bootstrap.servers": servers }));
    return [config.text("moldau.controller.initial.voters"), config.warnings().length];
  };
  expect(initial("localhost:9093")).toEqual(["1@localhost:9093", 0]);
  expect(initial("kafka-1.example:9093")).toEqual(["", 1]);
  expect(initial("localhost:9093,kafka-2.example:9093")).toEqual(["", 1]);
});

it("begins one in a directory that was only formatted, and none where there is a log", () => {
  const directory = mkdtempSync(join(tmpdir(), "moldau-formatted-"));
  try {
    const settings = { ...combined, "log.dirs": directory, "controller.quorum.bootstrap.servers": "localhost:9093" };
    const initial = () => nodeOfKafka(load(settings)).text("moldau.controller.initial.voters");
    mkdirSync(join(directory, "__cluster_metadata-0"));
    writeFileSync(join(directory, "__cluster_metadata-0/00000000000000000000-0000000000.checkpoint"), "");
    expect(initial()).toBe("1@localhost:9093");
    writeFileSync(join(directory, "__cluster_metadata-0/quorum-state"), "");
    expect(initial()).toBe("1@localhost:9093");
    writeFileSync(join(directory, "__cluster_metadata-0/00000000000000000001.raftlog"), "");
    expect(initial()).toBe("");
  } finally {
    rmSync(directory, { recursive: true });
  }
});

it("refuses directories with data of Kafka, not those of Moldau", () => {
  const directory = mkdtempSync(join(tmpdir(), "moldau-data-"));
  try {
    const config = load({ "log.dirs": `/none,${directory}` });
    mkdirSync(join(directory, "__cluster_metadata-0"));
    writeFileSync(join(directory, "__cluster_metadata-0/00000000000000000001.raftlog"), "");
    refuseDataOfKafka(config);
    writeFileSync(join(directory, "__cluster_metadata-0/00000000000000000000.log"), "");
    expect(() => refuseDataOfKafka(config)).toThrow(`moldau import --kafka-data ${directory}`);
    rmSync(join(directory, "__cluster_metadata-0"), { recursive: true });
    refuseDataOfKafka(config);
    writeFileSync(join(directory, "meta.properties"), "version=0\nbroker.id=1\n");
    expect(() => refuseDataOfKafka(config)).toThrow("contains Apache Kafka data");
  } finally {
    rmSync(directory, { recursive: true });
  }
});

it("refuses a controller without a listener", () => {
  expect(() => nodeOfKafka(load({ "process.roles": "broker,controller" }))).toThrow("CONTROLLER://:9093");
});

it("names the listener of the quorum as administrators know it", () => {
  expect(nameOfQuorumListener(nodeOfKafka(load({ ...combined, "controller.quorum.voters": "1@c:9093" })))).toBe(
    "CONTROLLER",
  );
  const own = { "process.roles": "controller", listeners: "CONTROLLER://:9093,RPC://:19092", ...controllers };
  expect(nameOfQuorumListener(load(own))).toBe("RPC");
});
