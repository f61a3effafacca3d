// Each test continues with the files and the cluster of the one before it. The cluster has two brokers.
import assert from "node:assert/strict";
import { manifest, PASSWORD, type Project } from "./project";

export function testKafkaResources(project: Project): void {
  const topic = (spec: object) => project.write("topic.yaml", manifest("KafkaTopic", "events", spec));
  const config = {
    "cleanup.policy": "delete, compact",
    "min.cleanable.dirty.ratio": "0.50",
    "retention.ms": "9223372036854775807",
  };

  test("one invalid resource prevents all changes", async () => {
    project.copyExamples("billing.yaml");
    project.write(
      "user.yaml",
      manifest("KafkaUser", "ada", {
        authentication: { type: "scram-sha-256", password: { valueFrom: { env: "PASSWORD" } } },
      }),
    );
    topic({ config: { "retention.mss": 1 } });
    await project.apply("", /topic.yaml:1: .*did you mean retention.ms\?\nNothing was changed/, 1);
    assert.doesNotMatch(await project.run("export"), /billing|invoices/);
    await project.apply("--cluster-id other", /not other/, 1);
  });

  test("a killed run is completed by the next one", async () => {
    topic({ partitions: 2, replicas: 1, config });
    const killed = project.start("apply -f files --yes --secrets secrets");
    await killed.printed(/^created topic/m);
    await killed.stop("SIGKILL");
    await project.apply("", /created acl/);
    await project.run("diff -f files --exact --secrets secrets");
    assert.match(await project.assertSettled(), /9223372036854775807[^]*attempts: 8[^]*scram-sha-256[^]*type: deny/);
  });

  test("risky changes need consent, and keys of others stay", async () => {
    await project.run("topic alter events --config segment.ms=3600000");
    project.env.PASSWORD = `${PASSWORD}-2`;
    topic({ partitions: 3, replicas: 2 });
    project.edit("billing.yaml", "attempts: 8, ", "");
    await project.run("diff -f files", /attempts: 8 -> 5[^]*the password is not/, 1);
    await project.apply("", /apply --allow-key-remap\n.*retention.ms.*apply --allow-data-loss/, 1);
    await project.apply("--allow-key-remap --allow-data-loss", /Applied 3 changes/);
    assert.match(
      await project.assertSettled(),
      /partitions: 3\n {2}replicas: 2\n {2}config:\n {4}segment.ms: "3600000"\n---/,
    );
    await project.apply("--owner other", /belongs to the owner default/, 1);
  });

  test("what was added by hand is named, and --exact removes it", async () => {
    await project.run("acl add --user billing --allow read --topic secrets");
    await project.run(
      "diff -f files",
      /segment.ms=3600000 is not in the files[^]*User:billing read topic literal secrets/,
    );
    await project.run("diff -f files --exact", /1 to update, 1 to delete/, 1);
    await project.apply("--exact", /Applied 2 changes/);
    await project.run("diff -f files", /^$/);
  });

  test("pruning deletes only what is owned", async () => {
    await project.run("acl add --user billing --producer --topic manual");
    project.edit(
      "billing.yaml",
      "name: billing }",
      'name: billing, annotations: { strimzi.io/pause-reconciliation: "true" } }',
    );
    project.edit("billing.yaml", "Read, Describe", "Read");
    await project.apply("--owner default --prune", /No changes/);
    project.remove("billing.yaml", "user.yaml");
    await project.apply("", /No changes/);
    topic({ replicas: 1 });
    assert.match(
      await project.apply("--owner default --prune", /topic invoices: its records are deleted/, 1),
      /events: with fewer replicas/,
    );
    await project.apply("--owner default --prune --allow-data-loss", /deleted topic invoices/);
    const exported = await project.assertSettled();
    assert.match(exported, /dlq.invoices[^]*name: manual/);
    assert.doesNotMatch(exported, /KafkaQu|KafkaGroup|name: (ada|billing|orders|invoices)/);
  });
}

/** `sinkUrl` is a server of the test. */
export function testServiceResources(project: Project, sinkUrl: () => string): void {
  const sink = (password: string, state: string) => {
    const config = {
      topics: "events",
      "http.api.url": sinkUrl(),
      "auth.type": "BASIC",
      "connection.user": "a",
      "connection.password": password,
    };
    project.write("sink.yaml", manifest("KafkaConnector", "sink", { class: "HttpSinkConnector", state, config }));
  };

  test("SQL is checked against topics and schemas that do not exist yet", async () => {
    project.copyExamples("orders.yaml", "order.avsc", "orders.sql");
    project.edit("orders.yaml", "replicas: 3", "replicas: 2");
    project.write(
      "a.sql",
      [
        "INSERT INTO large_orders SELECT email, quantty FROM offers;",
        "CREATE STREAM offers (email STRING, quantity INT, place point) WITH (kafka_topic='offers', partitions=2, value_format='JSON');",
        "CREATE TYPE point AS STRUCT<x DOUBLE, `y` DECIMAL(4, 2)>;",
      ].join("\n"),
    );
    sink(PASSWORD, "paused");
    await project.apply("", /a.sql:1: .*Did you mean QUANTITY\?\nNothing was changed/, 1);
    project.edit("a.sql", "quantty", "quantity");
    await project.apply("", /Applied 10 changes/);
    await project.assertSettled();
  });

  test("schemas, queries and secrets change", async () => {
    project.edit("orders.yaml", '"string"}]', '"string"}, {"name": "age", "type": "int"}]');
    await project.apply("", /schema orders-value: the schema is incompatible/, 1);
    project.edit("orders.yaml", '"int"}', '"int", "default": 0}');
    project.edit("orders.yaml", "  compatibility: FULL\n", "");
    project.edit("orders.sql", "> 10", "> 20");
    sink(`${PASSWORD}-2`, "stopped");
    await project.apply("", /STRUCT<EMAIL STRING, AGE INTEGER>[^]*a secret is not[^]*Applied 5 changes/);
    await project.assertSettled();
    project.edit("a.sql", "FROM offers", "FROM offers WHERE quantity > 1");
    await project.apply("", /another query inserts from the same sources/, 1);
  });

  test("they are pruned in dependency order", async () => {
    project.remove("orders.yaml", "orders.sql", "a.sql", "sink.yaml");
    await project.apply("--owner default --prune --allow-data-loss", /Applied 10 changes/);
    assert.doesNotMatch(await project.assertSettled(), /KafkaConnector|STREAM ORDERS|name: customer/);
  });

  test("--prune spares a user, an ACL and a connector that the owner did not create", async () => {
    const authentication = { type: "scram-sha-512", password: { valueFrom: { env: "PASSWORD" } } };
    const authorization = { type: "simple", acls: [{ resource: { type: "topic", name: "t" }, operations: ["Read"] }] };
    const config = { "kafka.topic": "events", quickstart: "users" };
    const documents = ["kept", "gone"].flatMap((name) => [
      manifest("KafkaUser", name, { authentication, authorization }),
      manifest("KafkaConnector", name, { class: "DatagenConnector", state: "stopped", config }),
    ]);
    project.write("recreated.yaml", documents.join(""));
    await project.apply("", /Applied 6 changes/);
    project.remove("recreated.yaml");
    project.write("password.txt", PASSWORD);
    await project.run("user delete kept");
    await project.run("user create kept --password-file files/password.txt");
    await project.run("acl remove --user kept --allow read --topic t");
    await project.run("acl add --user kept --allow read --topic t");
    await project.run("connect delete kept");
    project.write(
      "kept.properties",
      "name=kept\nconnector.class=DatagenConnector\nkafka.topic=events\nquickstart=users\niterations=1",
    );
    await project.run("connect create files/kept.properties");
    await project.run("diff -f files --owner default --prune", /3 to delete/, 1);
    assert.doesNotMatch(await project.apply("--owner default --prune", /Applied 3 changes/), /^deleted .*kept/m);
  });

  test("a new field reaches declared SQL, and a table's declared topic is compacted", async () => {
    const declare = (...names: string[]) => {
      const fields = names.map((name) => ({ name, type: "int", default: 0 }));
      const schema = JSON.stringify({ type: "record", name: "Sale", fields });
      const topics = ["sales", "sums"].map((name) => manifest("KafkaTopic", name, { partitions: 1 }));
      project.write("sales.yaml", topics.join("") + manifest("KafkaSchema", "sales-value", { schema }));
    };
    project.write(
      "sales.sql",
      `CREATE STREAM copied AS SELECT * FROM sales;
       CREATE STREAM sales WITH (kafka_topic='sales', value_format='AVRO');
       CREATE TABLE sums WITH (kafka_topic='sums') AS SELECT shop, COUNT(*) AS n FROM sales GROUP BY shop;`,
    );
    declare("shop");
    await project.apply("", /Applied 6 changes/);
    declare("shop", "tax");
    await project.apply("", /sql COPIED\n.*-> SHOP INTEGER, TAX INTEGER[^]*Applied 3 changes/);
    await project.run("diff -f files --exact");
    const exported = await project.assertSettled();
    assert.match(exported, /name: sums\nspec:[^-]*cleanup.policy: compact/);
    assert.doesNotMatch(exported, /processing_log/i);
  });
}
