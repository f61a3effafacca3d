import assert from "node:assert/strict";
import { startCluster, type TestCluster } from "@moldau/testkit";
import { prepareReference, ReferenceCluster } from "../../support/apache-kafka/reference.mjs";
import { startLocalCluster } from "../../support/cluster";
import { argumentsOf, check, describeUnless, includesLong, isBrief, temporaryFolder } from "../../support/suites";
import { endAll, run } from "../package-test/command";
import { faults, underFaults } from "./faults";
import { checkNest, install } from "./installed";
import { libraries } from "./libraries";
import { checkPackageManager, installTools, PACKAGE_MANAGERS } from "./package-managers";
import { randomProgram } from "./random-program";
import { runProgram } from "./run-program";
import { compareTypes } from "./types";

const help = `Compares moldau/kafkajs with kafkajs, and runs NestJS on its package, against Moldau and Apache Kafka.

  npm run verify -- kafkajs [options]

  --brief         a few programs and faults, against Moldau only
  --seeds N       the number of random programs (default: 40)
  --first N       the first seed (default: 1)
  --only PATTERN  selects tests, such as --only=faults or --only=package,NestJS
`;
const { values } = argumentsOf(help, {
  seeds: { type: "string", default: isBrief ? "4" : "40" },
  first: { type: "string", default: "1" },
});

/** kafkajs waits 5 s in each call of `setOffsets`, so programs run side by side. */
const CONCURRENT_PROGRAMS = 10;
const place = { folder: temporaryFolder("kafkajs") };
let installation: Promise<string> | undefined;
const installed = () => (installation ??= install(place));
process.once("exit", endAll);

async function compare(brokers: string[], seed: number): Promise<void> {
  const program = randomProgram(seed);
  const [expected, actual] = await Promise.all(
    [libraries.kafkajs, libraries.moldau].map((library) => runProgram(library, brokers, program)),
  );
  for (const [index, { kind }] of program.steps.entries()) {
    expect({ index, kind, seen: actual![index] }).toEqual({ index, kind, seen: expected![index] });
  }
}

function against(startServer: () => Promise<{ bootstrap: string[]; stop(): Promise<unknown> }>): void {
  let server: Awaited<ReturnType<typeof startServer>>;
  beforeAll(async () => (server = await startServer()));
  afterAll(() => server.stop());

  check("random programs observe the same with both libraries", async () => {
    const seeds = Array.from({ length: Number(values.seeds) }, (_, index) => Number(values.first) + index).values();
    const failures: string[] = [];
    const work = async () => {
      for (const seed of seeds) {
        const command = `npm run verify -- kafkajs --only=random --seeds 1 --first ${seed}`;
        await compare(server.bootstrap, seed).catch((error: Error) =>
          failures.push(`${command}\n${error.stack?.slice(0, 1500)}`),
        );
      }
    };
    await Promise.all(Array.from({ length: CONCURRENT_PROGRAMS }, work));
    if (failures.length > 0) throw new Error(failures.join("\n\n"));
    return `${values.seeds} programs`;
  });
  if (!includesLong) return;

  test("NestJS has events, replies and whole traces", async () => {
    await installed();
    await checkNest(place, server.bootstrap);
  });

  test("the package has all codecs", async () => {
    await installed();
    await run(place, "node", ["codecs.mjs", server.bootstrap.join()]);
  });
}

const config = {
  "group.initial.rebalance.delay.ms": 0,
  "num.partitions": 3,
  "offsets.topic.num.partitions": 4,
  "offsets.topic.replication.factor": 1,
  "transaction.state.log.num.partitions": 4,
  "transaction.state.log.replication.factor": 1,
  "transaction.state.log.min.isr": 1,
  "auto.create.topics.enable": "true",
};

check("the types are those of kafkajs", async () => compareTypes());

if (includesLong) check("the package installs", installed);

describe("Moldau", () => against(() => startLocalCluster({ config })));

if (includesLong) {
  describe("tracers", () => {
    const placeOf = (name: string) => ({ ...place, folder: temporaryFolder(`kafkajs-${name}`) });
    const tools = placeOf("tools");
    let cluster: Awaited<ReturnType<typeof startLocalCluster>>;
    beforeAll(async () => ([cluster] = await Promise.all([startLocalCluster({ config }), installTools(tools)])));
    afterAll(() => cluster.stop());

    for (const name of PACKAGE_MANAGERS) {
      test(`OpenTelemetry and Datadog trace what ${name} installs`, () =>
        checkPackageManager(name, { tools, project: placeOf(name) }, cluster.bootstrap));
    }
  });
}

if (includesLong) {
  describeUnless(prepareReference(console.log))("Apache Kafka", () =>
    against(async () => {
      const kafka = new ReferenceCluster({ dir: temporaryFolder("kafkajs-reference"), options: config });
      await kafka.start();
      return { bootstrap: [kafka.bootstrap], stop: () => kafka.stop() };
    }),
  );
}

describe("faults", () => {
  let cluster: TestCluster;
  beforeAll(async () => (cluster = await startCluster({ brokers: 3 })));
  afterAll(() => cluster.stop());

  for (const [name, fault] of Object.entries(faults)) {
    for (const config of isBrief ? [{}] : [{}, { idempotent: true }]) {
      check(`${name}, producer(${JSON.stringify(config)})`, async () => {
        const scenario = { fault, config, rounds: isBrief ? 6 : 12 };
        const ours = await underFaults(libraries.moldau, cluster, scenario);
        assert.deepEqual(ours, { acknowledged: ours.acknowledged, rejected: 0, lost: 0, duplicated: 0, unconsumed: 0 });
        // What kafkajs loses depends on timing, so it is shown and not asserted.
        const theirs = isBrief ? undefined : await underFaults(libraries.kafkajs, cluster, scenario);
        return `${name} ${JSON.stringify({ config, "moldau/kafkajs": ours, kafkajs: theirs })}`;
      });
    }
  }
});
