// Prints whether a cluster that requires client certificates serves a client of its own CA, and one of another CA.
import { createAdmin } from "moldau/client";
import { startCluster } from "moldau/testkit";

const other = await startCluster({ tls: true, readyMs: 120_000 });
await other.stop();
const cluster = await startCluster({ tls: true, readyMs: 120_000, config: { "ssl.client.auth": "required" } });
for (const { cert, key } of [cluster.client.tls, other.client.tls]) {
  const admin = createAdmin({ ...cluster.client, tls: { ca: cluster.client.tls.ca, cert, key } });
  console.log(
    await admin.listTopics().then(
      () => "served",
      () => "rejected",
    ),
  );
  await admin.close();
}
await cluster.stop();
