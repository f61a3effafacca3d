// Starts a benchmark with the source condition, so that it uses the same codecs as the cluster:
//   npm run bench                     main.ts: Moldau's shapes against Apache Kafka, and the goals
//   npm run bench -- production …     production/run.ts: three secured brokers under stock clients, beside Apache Kafka
//   npm run bench -- together …       production/together.ts: those deployments of two checkouts, or beside Apache Kafka, at the same time
//   npm run bench -- fan-out …        fan-out/run.ts: 8 and 32 consumer groups behind one gateway, beside Apache Kafka
//   npm run bench -- groups …         groups/groups.ts: heartbeats of many groups, takeover by another coordinator
//   npm run bench -- compaction …     storage/compaction.ts: the CPU time of compaction, and its effect on other clients, beside Apache Kafka
//   npm run bench -- codecs …         storage/codecs.ts: the CPU time for compressed batches, beside Apache Kafka
//   npm run bench -- replicas …       storage/replicas.ts: the CPU time for creating a replica, beside Apache Kafka
//   npm run bench -- recovery …       workloads/recovery.ts: start after kill -9, produce and fetch during the recovery of another broker
//   npm run bench -- replication …    replication/run.ts: three replicas beside Apache Kafka, one broker, and idle partitions
//   npm run bench -- mirror …         mirror/run.ts: moldau mirror beside MirrorMaker 2, and with a distant source
//   npm run bench -- scale …          scale/run.ts: thousands of replicated partitions, beside Apache Kafka
//   npm run bench -- gateway …        gateway/run.ts: the cost of the hop, and a broker's CPU time with 1,000 TLS clients
//   npm run bench -- against …        against.ts: this checkout beside a release or another checkout
//   npm run bench -- clients …        node-clients/run.ts: moldau/client beside other clients for Node
//   npm run bench -- streams …        streams/run.ts: moldau/streams beside Kafka Streams
//   npm run bench -- sql …            sql/run.ts: the SQL server beside Flink SQL, and the latency of pull queries
//   npm run bench -- copy …           connect/copy.ts: moldau connect copy beside pg_dump and psql
//   npm run bench -- views …          sql/views.ts: the CPU time for building views of a capture, and their delay
//   npm run bench -- connect …        connect/run.ts: change capture beside Debezium
//   npm run bench -- queues …         queues/members-run.ts: a share group of Java members, beside Apache Kafka
//   npm run bench -- worker …         queues/worker-run.ts: the worker of moldau/client beside BullMQ
//   npm run bench -- tracing …        workloads/tracing.ts: CPU time that tracing adds to a request
//   npm run bench -- logins …         workloads/logins.ts: what producers notice of many logins
//   npm run bench -- tenants …        workloads/tenants.ts: a tenant beside one at its limits, and a gateway with 1,000 tenants
//   npm run bench -- sync …           sync/run.ts: the cost of syncing a single replica, beside Apache Kafka with flush.messages=1
//   npm run bench -- commands …       commands/run.ts: moldau produce and consume beside kcat, backup and restore beside tar
//   npm run bench -- tiering …        tiering/run.ts: producing with tiered storage, and reading history beside a bare download
//   npm run bench -- power-loss …     power-loss/run.ts: how long librdkafka waits for a gateway or a Kafka broker that stops responding
//   npm run bench -- testkit          workloads/testkit-reset.ts: how long the testkit's reset() takes
//   npm run bench -- test-cluster …   workloads/test-cluster.ts: the start of moldau test-cluster with these flags, a reset, a new group
//   npm run bench -- http …           http/run.ts: a consumer of the REST proxy, and the console's search beside kcat with grep
//   npm run bench -- sweep …          sweep/run.ts: each command and HTTP route, at a usual size and at ten times that
//   npm run bench -- kafkajs …        kafkajs/run.ts: the same program with moldau/kafkajs and with kafkajs
//   npm run bench -- discovery …      client-discovery.ts: the share of a gateway's CPU time that finding producers takes
import { spawn } from "node:child_process";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { verdictOnOtherWork, watchOtherWork } from "./figures/other-work.ts";

const [first = "", ...rest] = process.argv.slice(2);
const others = {
  production: "production/run.ts",
  together: "production/together.ts",
  "fan-out": "fan-out/run.ts",
  groups: "groups/groups.ts",
  compaction: "storage/compaction.ts",
  codecs: "storage/codecs.ts",
  replicas: "storage/replicas.ts",
  recovery: "workloads/recovery.ts",
  replication: "replication/run.ts",
  mirror: "mirror/run.ts",
  scale: "scale/run.ts",
  gateway: "gateway/run.ts",
  against: "against.ts",
  clients: "node-clients/run.ts",
  "--clients": "node-clients/run.ts",
  streams: "streams/run.ts",
  "--streams": "streams/run.ts",
  sql: "sql/run.ts",
  "--sql": "sql/run.ts",
  copy: "connect/copy.ts",
  views: "sql/views.ts",
  connect: "connect/run.ts",
  "--connect": "connect/run.ts",
  queues: "queues/members-run.ts",
  "--queues": "queues/members-run.ts",
  worker: "queues/worker-run.ts",
  "--worker": "queues/worker-run.ts",
  tracing: "workloads/tracing.ts",
  logins: "workloads/logins.ts",
  tenants: "workloads/tenants.ts",
  sync: "sync/run.ts",
  commands: "commands/run.ts",
  tiering: "tiering/run.ts",
  "power-loss": "power-loss/run.ts",
  testkit: "workloads/testkit-reset.ts",
  "test-cluster": "workloads/test-cluster.ts",
  kafkajs: "kafkajs/run.ts",
  discovery: "client-discovery.ts",
  http: "http/run.ts",
  sweep: "sweep/run.ts",
};
const [script, args] = first in others ? [others[first], rest] : ["main.ts", process.argv.slice(2)];
const path = join(dirname(fileURLToPath(import.meta.url)), script);
// These benchmarks judge their measured rounds themselves. Other work does not spoil a warm-up.
const otherWork = ["production", "together", "fan-out"].includes(first) ? undefined : watchOtherWork();
const child = spawn(process.execPath, ["--import", "tsx", "--conditions", "@moldau/source", path, ...args], {
  stdio: "inherit",
});
for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) process.on(signal, () => child.kill(signal));
child.on("exit", (code, signal) => {
  if (otherWork && code === 0 && !args.includes("--help")) console.log(verdictOnOtherWork(otherWork()));
  process.exit(signal ? 1 : (code ?? 1));
});
