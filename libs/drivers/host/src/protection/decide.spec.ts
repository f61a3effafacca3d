import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { loadConfig } from "@moldau/config";
import { nodeOfKafka } from "../kafka-node";
import { decideProtection } from "./decide";
import { hasEarlierData, markProtected } from "./earlier-data";

function decide(settings: Record<string, string>, earlier = false): string {
  const loaded = loadConfig({ env: {}, overrides: new Map(Object.entries({ "node.id": "1", ...settings })) });
  const config = /(^|,)RPC:/.test(settings.listeners!) ? loaded : nodeOfKafka(loaded);
  try {
    const decided = decideProtection(config, { hasEarlierData: () => earlier });
    return decided.kind === "open" ? `open: ${decided.because}` : decided.kind;
  } catch (error) {
    return `refused: ${(error as Error).message}`;
  }
}

const node = { "process.roles": "broker,gateway", listeners: "PLAINTEXT://:9092,RPC://:19092" };
const local = { ...node, listeners: "PLAINTEXT://:9092,RPC://127.0.0.1:19092" };
const folder = { "moldau.cluster.certificates": "/certs" };

it.each([
  ["loopback needs nothing", local, "loopback"],
  ["nor does the admin port there", { ...local, "moldau.admin.listener": "[::1]:9644" }, "loopback"],
  ["certificates protect any address", { ...node, ...folder }, "certificates"],
  [
    "somebody who says so gets an open port",
    { ...node, "moldau.cluster.insecure": "true" },
    "open: moldau.cluster.insecure",
  ],
  [
    "a process without data follows its cluster",
    { ...node, "process.roles": "gateway" },
    "open: without a certificate",
  ],
])("%s", (_, settings, expected) => expect(decide(settings)).toMatch(expected));

it("refuses an open port with the command that helps", () => {
  expect(decide(node)).toBe(
    "refused: the RPC listener (RPC://:19092) can be reached from other machines, and anyone who reaches it could read and change all data. Run: moldau cert node 1 --roles broker,gateway and set moldau.cluster.certificates to the directory that it creates. On a fully trusted network, set moldau.cluster.insecure=true instead",
  );
  expect(decide({ ...local, "moldau.admin.listener": "0.0.0.0:9644" })).toContain(
    "refused: the admin port (0.0.0.0:9644)",
  );
});

describe("with a file of Apache Kafka", () => {
  const kafka = {
    "process.roles": "broker,controller",
    listeners: "PLAINTEXT://:9092,CONTROLLER://:9093",
    "controller.listener.names": "CONTROLLER",
    "controller.quorum.voters": "1@kafka-1.example:9093",
  };
  const broker = {
    ...kafka,
    "process.roles": "broker",
    listeners: "INTERNAL://:9092",
    "inter.broker.listener.name": "INTERNAL",
  };
  const map = (value: string) => ({ "listener.security.protocol.map": value });

  it.each([
    [
      "PLAINTEXT for the controllers is a decision",
      { ...kafka, ...map("CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT") },
      "open: listener CONTROLLER",
    ],
    [
      "and for the listener between brokers",
      { ...broker, ...map("CONTROLLER:PLAINTEXT,INTERNAL:PLAINTEXT") },
      "open: listener INTERNAL",
    ],
    ["saying nothing is none", kafka, "refused: the RPC listener"],
  ])("%s", (_, settings, expected) => expect(decide(settings)).toContain(expected));

  const stores = { "ssl.keystore.location": "/keys.jks", "ssl.truststore.location": "/trust.jks" };
  const sasl = { "sasl.enabled.mechanisms": "PLAIN" };
  const saslNode = { ...kafka, ...sasl, ...map("CONTROLLER:SASL_PLAINTEXT,PLAINTEXT:PLAINTEXT") };
  const sslBroker = { ...broker, ...stores, ...map("CONTROLLER:SSL,INTERNAL:SSL") };
  const dynamic = (servers: string) => ({
    "controller.quorum.voters": "",
    "controller.quorum.bootstrap.servers": servers,
  });

  it.each([
    ["a single node accepts no other nodes", saslNode, /^single-node/],
    ["also with a dynamic quorum", { ...saslNode, ...dynamic("localhost:9093") }, /^single-node/],
    ["a controller that joins another is not single", { ...saslNode, ...dynamic("b.example:9093") }, /^refused/],
    ["nor is one of two voters", { ...saslNode, "controller.quorum.voters": "1@a:9093,2@b:9093" }, /^refused.*SASL\)/],
    ["its admin port stays protected", { ...saslNode, "moldau.admin.listener": ":9644" }, /^refused/],
    ["the stores of SSL listeners identify nodes", sslBroker, /^stores/],
    ["also beside plaintext controllers", { ...sslBroker, ...map("CONTROLLER:PLAINTEXT,INTERNAL:SSL") }, /^stores/],
    [
      "but not with an authorizer",
      { ...sslBroker, "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer" },
      /^refused.*with an authorizer.*moldau cert node 1/,
    ],
    ["nor with SASL", { ...sslBroker, ...sasl, ...map("CONTROLLER:SSL,INTERNAL:SASL_SSL") }, /^refused.*SASL\)/],
    ["nor without a truststore", { ...sslBroker, "ssl.truststore.location": "" }, /^refused.*and a truststore/],
    [
      "nor if the listeners trust different CAs",
      { ...sslBroker, "listener.name.controller.ssl.truststore.location": "/other.jks" },
      /^refused.*different stores/,
    ],
  ])("%s", (_, settings, expected) => expect(decide(settings)).toMatch(expected));

  it("a broker whose controllers want TLS needs a certificate, also if it ran before", () => {
    const settings = { ...broker, ...map("CONTROLLER:SSL,INTERNAL:PLAINTEXT") };
    expect(decide(settings, true)).toContain(
      "refused: listener CONTROLLER, which nodes use to reach each other, is configured for SSL",
    );
    expect(decide({ ...settings, ...folder })).toBe("certificates");
  });
});

it("a node from before goes on as it was; one that was protected does not open by itself", () => {
  expect(decide(node, true)).toContain("open: this node's data comes from a release without");
  const directory = mkdtempSync(join(tmpdir(), "moldau-earlier-"));
  const config = loadConfig({ env: {}, overrides: new Map([["log.dirs", directory]]) });
  try {
    expect(hasEarlierData(config)).toBe(false);
    mkdirSync(join(directory, "__cluster_metadata-0"));
    expect(hasEarlierData(config)).toBe(true);
    markProtected(config);
    expect(hasEarlierData(config)).toBe(false);
    rmSync(join(directory, ".protected"));
    writeFileSync(join(directory, "meta.properties"), "");
    expect(hasEarlierData(config)).toBe(true);
  } finally {
    rmSync(directory, { recursive: true });
  }
});
