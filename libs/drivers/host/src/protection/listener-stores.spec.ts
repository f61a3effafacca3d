// Nodes with a secured configuration of Apache Kafka and without node certificates, over real connections.
import { loadConfig } from "@moldau/config";
import { NodeDefinition } from "@moldau/contracts";
import { type ClusterTls, createPeers, createServiceRegistry, methodsOf, noContext, type Service } from "@moldau/rpc";
import { createTestTelemetry } from "@moldau/telemetry";
import { type CertificateAndKey, createAuthority, issueCertificate } from "@moldau/tls";
import { nodeOfKafka } from "../kafka-node";
import { listenForRoles } from "../listen-for-roles";
import { openClusterSecurity } from "./cluster-security";

const { log, metrics } = createTestTelemetry();
const cleanups: (() => unknown)[] = [];
let authority: CertificateAndKey;

beforeAll(async () => (authority = await createAuthority("kafka")));
afterEach(() => Promise.all(cleanups.splice(0).map((cleanup) => cleanup())));

async function startNode(settings: Record<string, string>) {
  const common = {
    "node.id": "1",
    "log.dirs": "/none",
    "controller.listener.names": "CONTROLLER",
    "controller.quorum.voters": "1@kafka.example:9093",
  };
  const config = nodeOfKafka(loadConfig({ overrides: new Map(Object.entries({ ...common, ...settings })) }));
  const security = await openClusterSecurity({ nodeId: 1, roles: ["broker"], config, log, metrics });
  const services = createServiceRegistry();
  const methods = methodsOf(NodeDefinition).map(({ key, reply }) => [key, async () => reply.decode(new Uint8Array())]);
  services.offer(NodeDefinition, Object.fromEntries(methods) as Service<typeof NodeDefinition>);
  const own = { services, config, metrics: createTestTelemetry().metrics, security };
  const server = await listenForRoles({ host: "127.0.0.1", port: 0 }, own);
  cleanups.push(security.close, () => server.stop(0));
  return { tls: security.tls, port: server.port };
}

async function startBroker(issuer: CertificateAndKey, controllerProtocol = "SSL") {
  const { key, certificate } = await issueCertificate(issuer, { subject: "CN=broker" });
  return startNode({
    "process.roles": "broker",
    listeners: "SSL://:9092",
    "listener.security.protocol.map": `SSL:SSL,CONTROLLER:${controllerProtocol}`,
    "ssl.keystore.key": key,
    "ssl.keystore.certificate.chain": certificate,
    "ssl.truststore.certificates": authority.certificate,
  });
}

async function isServed(tls: ClusterTls | undefined, { port }: { port: number }, isController = false) {
  const address = { host: "127.0.0.1", port };
  const controllers = isController ? [{ id: 1, ...address }] : [];
  const peers = createPeers({ nodeId: 2, localNode: () => undefined, addressOf: () => address, controllers, tls });
  cleanups.push(() => peers.close());
  const [call] = await Promise.allSettled([peers.node(1).describe({}, noContext)]);
  return call.status === "fulfilled";
}

it("a broker serves only nodes with a certificate that its truststore accepts", async () => {
  const [broker, peer] = [await startBroker(authority), await startBroker(authority)];
  const stranger = await startBroker(await createAuthority("other"));
  expect(await isServed(peer.tls, broker)).toBe(true);
  expect(await isServed(stranger.tls, broker)).toBe(false);
  expect(await isServed(undefined, broker)).toBe(false);
});

it("a broker uses plaintext only for controllers whose listener is PLAINTEXT", async () => {
  const open = await startNode({
    "process.roles": "controller",
    listeners: "CONTROLLER://:9093",
    "listener.security.protocol.map": "CONTROLLER:PLAINTEXT",
  });
  const [mixed, secured] = [await startBroker(authority, "PLAINTEXT"), await startBroker(authority)];
  expect(await isServed(mixed.tls, open, true)).toBe(true);
  expect(await isServed(mixed.tls, open)).toBe(false);
  expect(await isServed(secured.tls, open, true)).toBe(false);
  expect(await isServed(undefined, mixed)).toBe(false);
});

it("a single node with a SASL controller listener serves no other node", async () => {
  const single = await startNode({
    "process.roles": "broker,controller",
    listeners: "PLAINTEXT://:9092,CONTROLLER://:9093",
    "listener.security.protocol.map": "PLAINTEXT:PLAINTEXT,CONTROLLER:SASL_PLAINTEXT",
    "sasl.enabled.mechanisms": "PLAIN",
  });
  expect(await isServed(undefined, single)).toBe(false);
});
