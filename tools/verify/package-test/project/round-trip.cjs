// Uses the three libraries in ways that need timers: lingering, a transaction, a group, a time limit and a restart.
exports.roundTrip = async function roundTrip({ client, serdes, testkit }) {
  const cluster = await testkit.startCluster({ registry: true });
  const { bootstrap, registryUrl } = cluster;
  const registry = serdes.createRegistryClient({ url: registryUrl });
  const value = serdes.schemaSerde(registry, { schema: { schema: '"string"' } });

  const producer = client.createTransactionalProducer({ bootstrap, transactionalId: "shop", lingerMs: 20 });
  await producer.transaction((transaction) =>
    client.typedProducer(transaction, { value }).send({ topic: "orders", value: "tea" }),
  );
  await producer.close();

  const options = { bootstrap, groupId: "billing", offsetReset: "earliest", isolation: "read_committed" };
  const consumer = client.createConsumer(options);
  await consumer.subscribe(["orders"]);
  const values = [];
  const done = new AbortController();
  const handle = client.typed({ value }, (record) => {
    values.push(record.value);
    done.abort();
  });
  await consumer.each(handle, { signal: done.signal });
  values.push(...(await consumer.poll(50)));
  await consumer.close();

  await cluster.restart();
  const admin = client.createAdmin({ bootstrap });
  const [{ offset }] = await admin.committedOffsets("billing");
  await admin.close();
  const hasMetrics = (await cluster.metrics()).includes("kafka_consumergroup_current_offset{");
  await cluster.stop();
  return `${values.join()} ${offset} ${hasMetrics}`;
};
