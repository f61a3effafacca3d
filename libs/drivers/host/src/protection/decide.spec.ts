import { loadConfig } from "@moldau/config";
import { nodeOfKafka } from "../kafka-node";
import { decideProtection, type Protection } from "./decide";

type Settings = Record<string, string>;

function decide(settings: Settings): Protection {
  const loaded = loadConfig({ env: {}, overrides: new Map(Object.entries({ "node.id": "1", ...settings })) });
  return decideProtection(settings["process.roles"]!.includes("gateway") ? loaded : nodeOfKafka(loaded), "here");
}

/** Each port as `PORT SERVES: ADMITS`. A plus marks a controller port that may serve everything during an upgrade. */
function portsOf(settings: Settings): string {
  const { ports, certificates, isSecuredAlone } = decide(settings);
  const texts = ports.map(({ address, serves, mayServeEverything, admits }) => {
    const peers = typeof admits === "string" ? admits : admits.listeners.join("&");
    return `${address.port} ${serves}${mayServeEverything ? "+" : ""}: ${peers}`;
  });
  return [...texts, ...(certificates ? ["certificates"] : []), ...(isSecuredAlone ? ["alone"] : [])].join(", ");
}

const acls = { "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer" };
const insecure = { "moldau.cluster.insecure": "true" };
const certificates = { "moldau.cluster.certificates": "/certs" };
const single = { "controller.quorum.voters": "1@a:9093" };
const credentials = {
  "ssl.keystore.location": "/keys.jks",
  "ssl.truststore.location": "/trust.jks",
  "sasl.enabled.mechanisms": "PLAIN",
  "sasl.mechanism.inter.broker.protocol": "PLAIN",
  "sasl.mechanism.controller.protocol": "PLAIN",
};

/** A node of Moldau with all roles, among three. */
function own(rpcHost: string, more: Settings = {}, client = "PLAINTEXT"): Settings {
  return {
    "process.roles": "controller,broker,coordinator,gateway",
    "controller.quorum.voters": "1@a:9093,2@b:9093,3@c:9093",
    listeners: `${client}://:9092,RPC://${rpcHost}:9093`,
    ...credentials,
    ...more,
  };
}

/** A combined node of Apache Kafka, among three. */
function kafka(controller: string, interBroker: string, more: Settings = {}, client = "PLAINTEXT"): Settings {
  return {
    "process.roles": "broker,controller",
    "controller.quorum.voters": "1@a:9093,2@b:9093,3@c:9093",
    "controller.listener.names": "C",
    "inter.broker.listener.name": "B",
    listeners: "CLIENT://:9094,B://:9092,C://:9093",
    "listener.security.protocol.map": `C:${controller},B:${interBroker},CLIENT:${client}`,
    ...credentials,
    ...more,
  };
}

const [PLAIN, SSL, SASL] = ["PLAINTEXT", "SSL", "SASL_SSL"] as const;
const broker = { "process.roles": "broker", listeners: "CLIENT://:9094,B://:9092", "node.id": "4" };
const controller = { "process.roles": "controller", listeners: "C://:9093" };
const forZooKeeper = own("", { listeners: "SASL_SSL://:9093,RPC://:9093" });
const kerberos = { "sasl.mechanism.inter.broker.protocol": "GSSAPI" };
const dynamic = (servers: string) => ({
  "controller.quorum.voters": "",
  "controller.quorum.bootstrap.servers": servers,
});

it.each<[string, Settings, string]>([
  ["loopback needs nothing", own("127.0.0.1"), "9093 everything: anyone"],
  ["certificates protect any address", own("", certificates), "9093 everything: nobody, certificates"],
  ["an explicit exception", own("", { ...insecure, ...acls }), "9093 everything: anyone"],
  ["the change to certificates", own("", { ...insecure, ...certificates }), "9093 everything: anyone, certificates"],
  ["a process without data follows its cluster", own("", { "process.roles": "gateway" }), "9093 everything: anyone"],
  ["a whole cluster with ACLs", own("", { ...single, ...acls }), "9093 everything: nobody, alone"],
  ["a whole cluster with TLS", own("127.0.0.1", single, SSL), "9093 everything: nobody, alone"],
  ["no exception opens it", own("", { ...single, ...insecure }, SASL), "9093 everything: nobody, alone"],

  ["all in plaintext", kafka(PLAIN, PLAIN), "9093 controller+: C&B, 9092 broker: B"],
  ["the same stores", kafka(SSL, SSL), "9093 controller+: C&B, 9092 broker: B"],
  ["TLS for controllers only", kafka(SSL, PLAIN), "9093 controller+: C&B, 9092 broker: B"],
  ["TLS for brokers only", kafka(PLAIN, SSL), "9093 controller: C, 9092 broker: B"],
  ["stores with ACLs", kafka(SSL, SSL, acls), "9093 controller: C, 9092 broker: B"],
  [
    "different stores",
    kafka(SSL, SSL, { "listener.name.c.ssl.truststore.location": "/c" }),
    "9093 controller: C, 9092 broker: B",
  ],
  ["SASL", kafka(SASL, SASL), "9093 controller: C, 9092 broker: B"],
  ["no exception opens SASL", kafka(SASL, SASL, insecure), "9093 controller: C, 9092 broker: B"],
  [
    "nor with certificates",
    kafka(SASL, SASL, { ...insecure, ...certificates }),
    "9093 everything: nobody, certificates",
  ],
  [
    "ACLs apply during the change",
    kafka(PLAIN, PLAIN, { ...insecure, ...certificates }),
    "9093 everything: C&B, certificates",
  ],
  [
    "brokers on loopback",
    kafka(PLAIN, PLAIN, { listeners: "B://127.0.0.1:9092,C://:9093" }),
    "9093 controller: C, 9092 broker: B",
  ],
  ["a broker", kafka(PLAIN, SASL, broker), "9092 everything: B"],
  ["a controller", kafka(SSL, SASL, { ...controller, ...kerberos }), "9093 everything: C"],
  ["a file for ZooKeeper", forZooKeeper, "9093 everything: SASL_SSL"],
  [
    "certificates replace Kerberos",
    kafka(PLAIN, SASL, { ...kerberos, ...certificates }),
    "9093 everything: nobody, certificates",
  ],
  [
    "security.inter.broker.protocol names the listener",
    kafka(PLAIN, SSL, {
      ...broker,
      listeners: "PLAINTEXT://:9094,SSL://:9092",
      "listener.security.protocol.map": "C:PLAINTEXT,PLAINTEXT:PLAINTEXT,SSL:SSL",
      "inter.broker.listener.name": "",
      "security.inter.broker.protocol": "SSL",
    }),
    "9092 everything: SSL",
  ],

  [
    "a whole cluster needs no account",
    kafka(SASL, SASL, { ...single, ...kerberos }),
    "9093 controller: C, 9092 broker: B, alone",
  ],
  [
    "its PLAINTEXT controller port authenticates",
    kafka(PLAIN, SASL, single),
    "9093 controller: B, 9092 broker: B, alone",
  ],
  ["also with a dynamic quorum", kafka(PLAIN, SASL, dynamic("here:9093")), "9093 controller: B, 9092 broker: B, alone"],
  ["a controller that joins is not alone", kafka(PLAIN, SASL, dynamic("b:9093")), "9093 controller: C, 9092 broker: B"],
  [
    "nor is one that expects replicas",
    kafka(PLAIN, SASL, { ...single, "default.replication.factor": "2" }),
    "9093 controller: C, 9092 broker: B",
  ],
])("%s", (_, settings, expected) => expect(portsOf(settings)).toBe(expected));

it.each<[string, Settings, RegExp]>([
  [
    "an open RPC port",
    own(""),
    /^the RPC listener \(RPC:\/\/:9093\) can be reached.*moldau cert node 1.*insecure=true/,
  ],
  ["an open admin port", own("127.0.0.1", { "moldau.admin.listener": ":9644" }), /^the admin port/],
  ["an RPC port beside ACLs, also on loopback", own("127.0.0.1", acls), /has an authorizer(?!.*insecure).*cert node 1/],
  ["an RPC port beside SASL", own("", { "process.roles": "gateway" }, SASL), /authenticates its clients(?!.*insecure)/],
  ["Kerberos", kafka(PLAIN, SASL, kerberos), /with GSSAPI. Set sasl.mechanism.inter.broker.protocol(?!.*insecure)/],
  [
    "OAuth for controllers",
    kafka(SASL, PLAIN, { ...broker, "sasl.mechanism.controller.protocol": "OAUTHBEARER" }),
    /^listener C: .*Set sasl.mechanism.controller.protocol/,
  ],
  [
    "a controller listener without a protocol beside a secured one",
    {
      ...credentials,
      "process.roles": "broker,controller",
      "controller.listener.names": "C",
      listeners: "SSL://:9092,C://:9093",
      "controller.quorum.voters": "1@a:9093,2@b:9093",
    },
    /C has no security protocol/,
  ],
])("rejects %s", (_, settings, expected) => expect(() => decide(settings)).toThrow(expected));

it.each<[Settings, Protection["admin"]]>([
  [kafka(PLAIN, PLAIN), "anyone"],
  [kafka(SSL, SSL), { stores: "C" }],
  [kafka(SSL, SSL, acls), "nobody"],
  [kafka(SASL, SASL), "nobody"],
  [kafka(SASL, SASL, insecure), "anyone"],
  [kafka(SASL, SASL, { ...insecure, ...certificates }), "certificates"],
])("decides who reads metrics beyond loopback (%#)", (settings, expected) =>
  expect(decide(settings).admin).toEqual(expected),
);

it("warns of an open listener only if it gives more than the clients' listeners", () => {
  const levelsOf = (settings: Settings) => decide(settings).notes.map(({ level }) => level);
  expect(levelsOf(kafka(PLAIN, PLAIN))).toEqual(["info", "info"]);
  expect(levelsOf(kafka(PLAIN, SASL))).toEqual(["warn"]);
  expect(levelsOf(kafka(PLAIN, SASL, acls))).toEqual([]);
  expect(levelsOf(kafka(SASL, SASL))).toEqual([]);
});
