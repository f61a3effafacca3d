import { createAdmin } from "@moldau/client";
import { startCluster } from "@moldau/testkit";

it("assigns racks to the brokers, and requires the security protocol of clientListener", async () => {
  const cluster = await startCluster({
    brokers: 3,
    racks: ["a", "b"],
    clientListener: "SASL_PLAINTEXT",
    config: {
      "sasl.enabled.mechanisms": "PLAIN",
      "listener.name.sasl_plaintext.plain.sasl.jaas.config":
        'org.apache.kafka.common.security.plain.PlainLoginModule required user_ada="tea";',
    },
  });
  const { bootstrap } = cluster;
  const anonymous = createAdmin({ bootstrap });
  const admin = createAdmin({ bootstrap, sasl: { mechanism: "PLAIN", username: "ada", password: "tea" } });
  try {
    await expect(anonymous.describeCluster()).rejects.toThrow("SASL_PLAINTEXT");
    const { nodes } = await admin.describeCluster();
    expect(Object.fromEntries(nodes.map(({ nodeId, rack }) => [nodeId, rack]))).toEqual({ 1: "a", 2: "b", 3: "a" });
  } finally {
    await Promise.all([anonymous.close(), admin.close()]);
    await cluster.stop();
  }
});

it("rejects a service that could not connect to a secured listener", async () => {
  await expect(startCluster({ clientListener: "SSL", registry: true })).rejects.toThrow(
    "the option registry needs a plaintext listener",
  );
});
