import { createAdmin, createProducer, createWorker, type Queue } from "@moldau/client";
import { eventually } from "@moldau/e2e-support";
import { startCluster } from "@moldau/testkit";

it("a worker that may only read runs a queue, and does not start in a group that would drop its jobs", async () => {
  await using cluster = await startCluster({
    sasl: { users: { ada: "secret" } },
    config: {
      "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
      "super.users": "User:admin",
    },
  });
  await using root = createAdmin(cluster.client);
  await using producer = createProducer(cluster.client);
  const allow = {
    principal: "User:ada",
    host: "*",
    permission: "allow",
    patternType: "literal",
    operation: "read",
  } as const;
  await root.createAcls(
    (["topic", "group"] as const).map((resourceType) => ({ ...allow, resourceType, resourceName: "*" })),
  );
  const queue = await root.createQueue({ name: "emails", partitions: 1 });
  await producer.send({ topic: "emails", value: "welcome" });
  const firstJobOf = async (group: Queue) => {
    const sasl = { mechanism: "SCRAM-SHA-512", username: "ada", password: "secret" } as const;
    const worker = createWorker({ ...cluster.client, sasl, ...group });
    let first: string | undefined;
    await worker.run(({ value }) => void ((first = String(value)), worker.close()));
    return first;
  };
  expect(await firstJobOf(queue)).toBe("welcome");

  const mailers = { groupId: "mailers", topics: ["emails"] };
  const message = await firstJobOf(mailers).catch(String);
  expect(message).toMatch(/lacks settings.*moldau topic create dlq\.mailers/);
  const settings = message!.split("moldau config set group mailers ")[1]!.split(" ");
  await root.createTopic({ name: "dlq.mailers", configs: { "errors.deadletterqueue.group.enable": "true" } });
  await root.alterConfigs(
    { type: "group", name: "mailers" },
    Object.fromEntries(settings.map((each) => each.split("=") as [string, string])),
  );
  await eventually(async () => expect(await firstJobOf(mailers)).toBe("welcome"));
});
