// The nodes of a restored cluster, whose configurations lack the former cluster's authorizer.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { createAdmin } from "@moldau/client";
import { eventually, freePorts } from "@moldau/e2e-support";
import { createPeers, noContext } from "@moldau/rpc";
import { startCluster } from "@moldau/testkit";
import { KafkaNodes, type Settings } from "./testing/kafka-nodes";

const AUTHORIZER = { "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer" };
const ANONYMOUS = { "super.users": "User:ANONYMOUS" };
const protocols = (protocol: string) => ({
  "listener.security.protocol.map": `CLIENT:PLAINTEXT,BROKER:${protocol},CONTROLLER:${protocol}`,
});
let root: string, cluster: KafkaNodes, restoring: Settings;

// The former cluster has no ACL at all, so only its super users could read the topic.
beforeEach(async () => {
  root = mkdtempSync(join(tmpdir(), "moldau-inherited-"));
  const bucket = { "remote.log.storage.system.enable": "true", "moldau.remote.storage.url": pathToFileURL(root).href };
  restoring = { ...bucket, "moldau.remote.storage.restore": "true", "moldau.remote.storage.restore.force": "true" };
  cluster = new KafkaNodes();
  await using former = await startCluster({ config: { ...bucket, ...AUTHORIZER, ...ANONYMOUS }, offsetsTopic: false });
  await former.createTopics({ payroll: {} });
});
afterEach(async () => {
  await cluster.stop();
  rmSync(root, { recursive: true });
});

async function expectClosed(port: number): Promise<void> {
  const address = { host: "127.0.0.1", port };
  const peers = createPeers({ nodeId: 9, localNode: () => undefined, addressOf: () => address, controllers: [] });
  await expect(
    peers
      .node(1)
      .describe({}, noContext)
      .finally(() => peers.close()),
  ).rejects.toThrow();
}

const expectWarning = (pattern: RegExp) =>
  eventually(() => expect(cluster.nodes[0]!.warnings).toContainEqual(expect.stringMatching(pattern)));

it("a single node admits no anonymous peer, even as a super user", async () => {
  await cluster.start(["broker,controller"], () => ({ ...restoring, ...protocols("PLAINTEXT"), ...ANONYMOUS }));
  await expectClosed(cluster.nodes[0]!.ports.controller);
  await expectClosed(cluster.nodes[0]!.ports.broker);
  await expectWarning(/rejected .*inherited from an import or a restore/);
});

it("a single node closes an RPC listener with a port of its own", async () => {
  const [rpc, client] = (await freePorts(2)) as [number, number];
  const own = {
    listeners: `PLAINTEXT://127.0.0.1:${client},RPC://127.0.0.1:${rpc}`,
    "controller.quorum.voters": `1@127.0.0.1:${rpc}`,
    "controller.listener.names": "",
    "inter.broker.listener.name": "PLAINTEXT",
  };
  await cluster.ready([await cluster.add(1, "broker,controller,coordinator,gateway", { ...restoring, ...own })]);
  await expectClosed(rpc);
  await using admin = createAdmin({ bootstrap: [`127.0.0.1:${client}`] });
  expect(await admin.listTopics()).toEqual([]);
});

/** Starts only a controller, which is not expected to become ready. */
async function addController(settings: Settings): Promise<void> {
  const ports = await freePorts(3);
  const voters = { "controller.quorum.voters": `9@127.0.0.1:${ports[0]}` };
  await cluster.add(9, "controller", { ...restoring, ...protocols("PLAINTEXT"), ...voters, ...settings }, ports);
}

/** The error rejects the start, or is reported after it. */
async function expectFailure(settings: Settings, pattern: RegExp): Promise<void> {
  await addController(settings).then(
    () => expectWarning(new RegExp(`^fatal: .*${pattern.source}`)),
    (error: Error) => expect(error.message).toMatch(pattern),
  );
}

it("a separate controller that can authenticate no node fails with the cause and a remedy", async () => {
  await expectFailure({}, /inherited from an import or a restore.*moldau cert node/);
});

it("a restore does not open the topics without ACLs", async () => {
  await expectFailure({ ...AUTHORIZER, "allow.everyone.if.no.acl.found": "true" }, /would open them to every client/);
});

it("separate nodes work with secured listeners", async () => {
  const account = 'Module required username="node" password="node" user_node="node";';
  await cluster.start(["broker", "controller"], () => ({
    ...restoring,
    ...protocols("SASL_PLAINTEXT"),
    "super.users": "User:node",
    "sasl.enabled.mechanisms": "PLAIN",
    "sasl.mechanism.inter.broker.protocol": "PLAIN",
    "sasl.mechanism.controller.protocol": "PLAIN",
    "listener.name.broker.plain.sasl.jaas.config": account,
    "listener.name.controller.plain.sasl.jaas.config": account,
  }));
  expect(cluster.nodes.flatMap(({ warnings }) => warnings.filter((each) => /^fatal/.test(each)))).toEqual([]);
});
