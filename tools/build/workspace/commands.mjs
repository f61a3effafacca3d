// The programs behind `npm run verify -- NAME` and `npm run generate -- NAME`. `run` is a file and its first arguments.

/** A folder that Jest runs: see tools/support/suites/README.md. It has a brief form. */
const suite = (name, about) => ({ run: ["tools/support/suites/run.ts", `tools/verify/${name}`], about });
const program = (file, about) => ({ run: [`tools/${file}`], about });

export const suites = {
  "Does Moldau behave like Apache Kafka?": {
    conformance: suite("conformance", "real clients against each deployment mode, and the HTTP services"),
    differential: program("verify/differential/run.ts", "the responses of both to the same requests (JDK)"),
    protocol: program("generate/protocol/compare.ts", "the schema against Kafka's newest messages (JDK)"),
    "client-tests": program("verify/client-tests/run.mjs", "the client's specs against Apache Kafka (JDK)"),
    "java-comparison": program("verify/java-comparison/run.ts", "key stores, rules and files, read by both (JDK)"),
    "streams-comparison": program("verify/streams/run.ts", "random topologies in Kafka Streams and here (JDK)"),
    kafkajs: suite("kafkajs", "moldau/kafkajs beside kafkajs: types, random programs, faults, NestJS"),
    listeners: suite("listeners", "what strangers get at each port, in Kafka's listener configurations (JDK)"),
  },
  "Does it survive faults and bad input?": {
    simulate: program("verify/simulation/run.ts", "whole clusters in virtual time, with faults by seed"),
    "client-model": program(
      "verify/client-model/main.ts",
      "consumer groups under kills and retention, against a model",
    ),
    "simulate-scale": program("verify/simulation/scale.ts", "messages and disk operations of 100 brokers"),
    schedules: program(
      "verify/schedules/run.ts",
      "a year of schedules with rollouts and wrong clocks, against crontab",
    ),
    "cron-dialects": program("verify/cron-dialects/run.ts", "generated expressions, against Quartz and Spring (JDK)"),
    chaos: program("verify/chaos/run.mjs", "real faults against real processes under load"),
    races: program("verify/races/run.ts", "npm test in random orders, under load and with paused processes"),
    mutants: program("verify/mutants/run.ts", "planted faults, and which simulation finds each"),
    tenants: suite("tenants", "a tenant tries to reach another one with every version of every API"),
    "tenant-offers": suite("tenant-offers", "real clients read a topic that another tenant has offered"),
    "tenant-resources": suite("tenant-resources", "a tenant exhausts each of its limits beside another one"),
    "tenant-services": suite(
      "tenant-services",
      "one registry, REST proxy and console for two tenants (Python, Chromium)",
    ),
    fuzz: program("verify/fuzz/run.ts", "malformed input for the parsers"),
    tiering: suite("tiering", "tiered storage under faults, and the restore from its bucket (MinIO)"),
    balancer: suite("balancer", "brokers that are lost, added and decommissioned under load"),
    gateways: suite("gateways", "gateways that come and go, and whole traces (JDK, Python, Chromium)"),
    "slow-requests": suite(
      "slow-requests",
      "ten causes of slow and failed requests, each named by moldau trace --slow",
    ),
    traces: suite("traces", "the spans of random producers and readers against a model, exported with gRPC (Go)"),
  },
  "Are the results of Streams, SQL and Connect right?": {
    "streams-model": program("verify/streams/model/run.ts", "random applications under faults, against a model"),
    "state-files": program("verify/streams/state-files/run.ts", "ten million keys under kills, against a model"),
    sql: suite("sql", "SQL under kill -9, with 200 queries, and with ksqlDB's and PostgreSQL's clients"),
    "sql-model": program("verify/sql/model/main.ts", "random queries against DuckDB, and views against PostgreSQL"),
    connect: suite("connect", "each connector against its real system, and beside Kafka's and Debezium"),
    "capture-model": program("verify/connect/model/main.ts", "random database changes under faults, against a model"),
    pipeline: suite("pipeline", "the example pipeline while each stage is broken (Go, Prometheus, PostgreSQL)"),
    platform: suite("platform", "the example shop through an upgrade, crashes and a restore (PostgreSQL, kcat)"),
  },
  "Can it be installed, upgraded and operated?": {
    package: suite("package-test", "the package in empty projects, from a tarball and from git"),
    "test-cluster": suite("test-cluster", "the guide's tests with moldau test-cluster (Python, Go, JDK)"),
    deploy: suite("deploy-test", "the chart, the image, compose.yaml and the systemd units"),
    docker: suite("docker", "the images under a real engine: Compose files, Testcontainers, separate roles"),
    releases: suite("releases", "the last release's programs and live data against this checkout"),
    upgrade: {
      run: ["tools/verify/chaos/run.mjs", "--upgrade"],
      about: "a rolling upgrade from the last release and a rollback, under load",
    },
    roles: suite("roles", "a secured cluster from moldau init on ten network namespaces (root)"),
    "how-to": suite("how-to", "the commands of docs/how-to against real processes"),
    apply: suite("apply", "moldau apply, diff and export against a secured cluster and Apache Kafka"),
    backup: suite("backup-test", "backup and restore, also killed halfway (MinIO)"),
    mirror: suite("mirror", "moldau mirror from Apache Kafka: a cut-over, a failover, kill -9 (JDK)"),
    console: suite("console-test", "the console in a browser; --serve runs a cluster to look at (Chromium)"),
    monitoring: suite("monitoring", "alerts and dashboards (Prometheus)"),
  },
  "Does it stay responsive and small?": {
    "schedules-cost": program("measure/schedules/run.ts", "connections and memory of ten thousand schedules"),
    stopwatch: program("measure/stopwatch/run.ts", "how long large requests block the event loop"),
    "streams-latency": program("verify/streams/latency.ts", "the latency of a streams application"),
    soak: program("measure/soak/run.ts", "descriptors, metric series and memory over a month of churn"),
  },
};

/** `npm run generate` without a name runs the first group, in this order. */
export const generators = {
  "By default:": {
    proto: program("generate/contracts/generate.ts", "the gRPC contracts and their codecs"),
    protocol: program("generate/protocol/generate.ts", "the codecs of Kafka's protocol"),
    worker: { run: ["libs/drivers/compression/bundle-worker.mjs"], about: "the program of the compression threads" },
    manual: program("generate/manual/write.ts", "the reference pages of the manual"),
  },
  "Only by name:": {
    dashboards: program("verify/monitoring/write.ts", "the Grafana dashboards"),
    "kafka-configs": program("support/apache-kafka/write-config-keys.mjs", "the list of Apache Kafka's keys (JDK)"),
    "kafka-vectors": program("generate/protocol/record-vectors.ts", "the test vectors of Kafka's serializer (JDK)"),
  },
};

/** Returns the command of this name. Without a name or with an unknown one, it lists all commands and exits. */
export function choose(script, groups, name) {
  const commands = new Map(Object.values(groups).flatMap(Object.entries));
  if (commands.has(name)) return commands.get(name);
  const wantsList = [undefined, "--help", "-h"].includes(name);
  const print = wantsList ? console.log : console.error;
  if (!wantsList) print(`npm run ${script} has no ${name}.\n`);
  print(`Usage: npm run ${script} -- NAME [ARGUMENT...]`);
  for (const [title, group] of Object.entries(groups)) {
    print(`\n${title}`);
    for (const [each, { about }] of Object.entries(group)) print(`  ${each.padEnd(20)}${about}`);
  }
  print("\nParentheses name software that must be installed; JDK means a JDK with Maven.");
  process.exit(wantsList ? 0 : 2);
}
