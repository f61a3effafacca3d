import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { type Acl, createAdmin } from "@moldau/client";
import { freePort } from "../../../../support/cluster";
import { prepareReference, ReferenceCluster } from "../../../../support/apache-kafka/reference.mjs";
import { type Result, runSteps, skipped } from "../results";
import type { Stage } from "../stage";
import { ask, ok, record } from "./ask";

const PLAIN = "org.apache.kafka.common.security.plain.PlainLoginModule required";

/** Two nodes with only the permissions that the manual names, before an Apache Kafka with logins and ACLs. */
export async function onApacheKafka(stage: Stage): Promise<Result[]> {
  const missing = prepareReference(console.error);
  if (missing) return skipped("Apache Kafka", missing);
  const [port, secured] = await Promise.all([freePort(), freePort()]);
  const listeners = `PLAINTEXT://127.0.0.1:${port},CLIENTS://127.0.0.1:${secured}`;
  const kafka = new ReferenceCluster({
    dir: join(stage.dir, "kafka"),
    port,
    options: {
      listeners: `${listeners},CONTROLLER://127.0.0.1:${port + 50}`,
      "advertised.listeners": listeners,
      "listener.security.protocol.map": "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,CLIENTS:SASL_PLAINTEXT",
      "listener.name.clients.sasl.enabled.mechanisms": "PLAIN",
      "listener.name.clients.plain.sasl.jaas.config": `${PLAIN} user_root="pw" user_registry="pw" user_ann="pw";`,
      "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
      "super.users": "User:root;User:ANONYMOUS",
      "offsets.topic.replication.factor": 1,
      "offsets.topic.num.partitions": 1,
    },
  });
  try {
    await kafka.start();
    await grant(kafka.bootstrap);
    const file = join(stage.dir, "schema-registry.properties");
    const lines = [
      "listeners=http://127.0.0.1:0",
      `kafkastore.bootstrap.servers=SASL_PLAINTEXT://127.0.0.1:${secured}`,
      "kafkastore.security.protocol=SASL_PLAINTEXT",
      "kafkastore.sasl.mechanism=PLAIN",
      `kafkastore.sasl.jaas.config=${PLAIN} username="registry" password="pw";`,
    ];
    writeFileSync(file, lines.join("\r\n"));
    const nodes = await Promise.all([1, 2].map(() => stage.moldau(["registry", "--config", file])));
    const as = (user: string, node = 0) => ({ url: nodes[node]!.url, auth: `${user}:pw` });
    return await runSteps({
      "both nodes take changes": async () => {
        assert.equal((await ok(as("ann", 0), "POST /subjects/shop.orders-value/versions", record("A"))).id, 1);
        assert.equal((await ok(as("ann", 1), "POST /subjects/shop%2Fitem.proto/versions", record("B"))).id, 2);
      },
      "a super user needs no ACL": async () => {
        await ok(as("root"), "POST /subjects/salaries-value/versions", record("C"));
        await ok(as("root"), "PUT /config", { compatibility: "FULL" });
      },
      "others have the rights of their topics": async () => {
        assert.deepEqual(await ok(as("ann"), "GET /subjects"), ["shop.orders-value", "shop/item.proto"]);
        for (const line of ["GET /schemas/ids/3", "DELETE /subjects/shop.orders-value", "DELETE /config"]) {
          assert.equal((await ask(as("ann"), line)).status, 403, line);
        }
        assert.equal((await ask(as("eve"), "GET /subjects")).status, 401);
      },
    });
  } finally {
    await kafka.stop();
  }
}

async function grant(bootstrap: string): Promise<void> {
  const admin = createAdmin({ bootstrap: [bootstrap] });
  const allow = {
    principal: "User:registry",
    resourceType: "topic",
    patternType: "literal",
    host: "*",
    permission: "allow",
  } as const;
  const onTopic = ["create", "read", "write", "describe-configs"] as const;
  await admin.createAcls([
    ...onTopic.map((operation): Acl => ({ ...allow, resourceName: "_schemas", operation })),
    { ...allow, resourceType: "group", resourceName: "schema-registry", operation: "read" },
    { ...allow, principal: "User:ann", patternType: "prefixed", resourceName: "shop", operation: "write" },
  ]);
  await admin.close();
}
