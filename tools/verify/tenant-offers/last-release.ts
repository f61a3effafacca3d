// Offers beside a node of release 0.6, and after a rollback to it. That release knows neither offers nor aliases.
import assert from "node:assert/strict";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { KafkaError } from "@moldau/base";
import { type Admin, createAdmin, createProducer } from "@moldau/client";
import { eventually } from "@moldau/e2e-support";
import { offerStatesOf } from "@moldau/extensions";
import { freePort, launcher, Program, ServerNode } from "../../support/cluster";
import { describeUnless, temporaryFolder } from "../../support/suites";
import { hasCommit, releaseTree } from "../releases/releases";
import { PASSWORD } from "../tenant-administration/secured-cluster";

const RELEASE = "be2f55d8";
const DENIED = { code: KafkaError.TOPIC_AUTHORIZATION_FAILED };
const ORDERS = { owner: "shop", topic: "orders", reader: "billing" };

/** Node 1 has all roles, and node 2 is a further gateway. Each starts with the given `moldau` command. */
async function createSite() {
  const folder = temporaryFolder("tenant-offers");
  const [controllerPort, clientPort] = [await freePort(), await freePort()];
  mkdirSync(join(folder, "users"));
  writeFileSync(join(folder, "users/admin"), PASSWORD);
  const nodes: ServerNode[] = [];

  async function start(id: 1 | 2, command: string) {
    const [port, rpcPort] = id === 1 ? [clientPort, controllerPort] : [await freePort(), await freePort()];
    const config = {
      "node.id": id,
      "process.roles": id === 1 ? "controller,broker,coordinator,gateway" : "gateway",
      listeners: `SASL_PLAINTEXT://127.0.0.1:${port},RPC://127.0.0.1:${rpcPort}`,
      "controller.quorum.voters": `1@127.0.0.1:${controllerPort}`,
      "log.dirs": join(folder, `data-${id}`),
      "moldau.admin.listener": `127.0.0.1:${await freePort()}`,
      "sasl.enabled.mechanisms": "SCRAM-SHA-512",
      "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
      "super.users": "User:admin",
      "moldau.controller.initial.users.dir": join(folder, "users"),
    };
    const launch = (args: string[]) => Program.node([command, "server", ...args]);
    const node = new ServerNode({ name: `node ${id}`, config, file: join(folder, `${id}.properties`), launch });
    nodes.push(node);
    return Object.assign(node, { port });
  }
  async function stop(): Promise<void> {
    for (const { program } of nodes.splice(0).reverse()) await program.stop();
  }
  const clientOf = (username: string, port = clientPort) =>
    ({ bootstrap: [`127.0.0.1:${port}`], sasl: { mechanism: "SCRAM-SHA-512", username, password: PASSWORD } }) as const;

  async function asRoot<Result>(work: (root: Admin) => Promise<Result>): Promise<Result> {
    await using root = createAdmin(clientOf("admin"));
    return await work(root);
  }
  return {
    start,
    asRoot,
    async restart(command: string) {
      await stop();
      await (await start(1, command)).untilReady();
    },
    addTenant: (name: string) =>
      asRoot(async (root) => {
        await root.createTenant(name);
        await root.assignTenantUser(name, `User:${name}`, { admin: true });
        await root.alterUserScramCredentials([{ user: name, mechanism: "SCRAM-SHA-512", password: PASSWORD }]);
      }),
    async addTopic(name: string, value: string) {
      await asRoot((root) => root.createTopic({ name, partitions: 1, replicationFactor: 1 }));
      await using producer = createProducer({ ...clientOf("admin"), idempotent: false });
      await producer.send({ topic: name, value });
    },
    share: (offer: typeof ORDERS, name: string) =>
      asRoot(async (root) => {
        await root.offerTopic(offer);
        await root.acceptTopicOffer({ name, ...offer });
      }),
    async read(user: string, topic: string, port?: number) {
      await using admin = createAdmin(clientOf(user, port));
      await admin.describeTopics([topic]);
      const { records } = await admin.readRecords({ topic, partition: 0, offset: 0 }, { bytesMax: 1e5 });
      return Array.from(records, ({ value }) => String(value));
    },
    [Symbol.asyncDispose]: stop,
  };
}

export function checkLastRelease(): void {
  describeUnless(!hasCommit(RELEASE) && "this clone has no such commit; run git fetch --unshallow")(
    "release 0.6",
    () => {
      let released: string;
      beforeAll(() => {
        released = join(releaseTree(RELEASE, temporaryFolder("release")).directory, "apps/cli/bin/moldau.cjs");
      });

      async function twoTenants() {
        const site = await createSite();
        await site.restart(launcher);
        for (const name of ["shop", "billing"]) await site.addTenant(name);
        await site.addTopic("shop.orders", "tea");
        return site;
      }

      test("cannot join a cluster that has an offer", async () => {
        await using site = await twoTenants();
        await site.share(ORDERS, "sales");
        const gateway = await site.start(2, released);
        await gateway.program.printed(/Node 2 must be upgraded, because the tenant billing has aliases/);
        assert.notEqual(await gateway.whyNotReady(), undefined);
        await assert.rejects(site.read("billing", "sales", gateway.port));
        assert.deepEqual(await site.read("billing", "sales"), ["tea"]);
      });

      test("prevents offers while it is part of the cluster", async () => {
        await using site = await twoTenants();
        await (await site.start(2, released)).untilReady();
        await assert.rejects(site.share(ORDERS, "sales"), {
          code: KafkaError.UNSUPPORTED_VERSION,
          message: /finalize/,
        });
      });

      test("serves no alias after a rollback, and what it recreates inherits no offer", async () => {
        await using site = await twoTenants();
        await site.addTenant("audit");
        await site.addTopic("shop.stock", "milk");
        await site.share(ORDERS, "sales");
        await site.share({ ...ORDERS, topic: "stock" }, "stock");
        await site.share({ ...ORDERS, reader: "audit" }, "sales");

        await site.restart(released);
        assert.deepEqual(await site.read("shop", "orders"), ["tea"]);
        for (const topic of ["sales", "orders", "shop.orders"])
          await assert.rejects(site.read("billing", topic), { code: KafkaError.UNKNOWN_TOPIC_OR_PARTITION });
        await site.asRoot(async (root) => {
          await root.deleteTopic("shop.stock");
          await root.deleteTenant("audit");
          await root.forgetTenant("audit");
        });
        await site.addTopic("shop.stock", "secret");
        await site.addTenant("audit");

        await site.restart(launcher);
        await eventually(async () => assert.deepEqual(await site.read("billing", "sales"), ["tea"]));
        await assert.rejects(site.read("billing", "stock"), DENIED);
        await assert.rejects(site.read("audit", "sales"), DENIED);
        const states = offerStatesOf(await site.asRoot((root) => root.listTenants()));
        assert.deepEqual(states.map(({ reader, topic, state }) => `${reader} ${topic} ${state}`).sort(), [
          "audit orders revoked",
          "billing orders accepted",
          "billing stock revoked",
        ]);
      });
    },
  );
}
