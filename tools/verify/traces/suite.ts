import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { launcher, Program, startLocalCluster } from "../../support/cluster";
import { argumentsOf, check, describeUnless, isBrief } from "../../support/suites";
import { type Collector, startCollector } from "../pipeline/collector";
import { type Plan, planOf } from "./plan";
import { runPlan, type Setting } from "./run-plan";

const { values } = argumentsOf(
  `npm run verify -- traces [--brief] [--from N] [--seeds N] [--shrink] [--http] [--moldau FILE]

  --from N, --seeds N  the first seed (1), and their number (20, or 2 with --brief)
  --shrink             removes the events that a failure does not need
  --http               exports with OTLP/HTTP instead of gRPC
  --moldau FILE        the command of another build, such as an earlier release`,
  {
    from: { type: "string", default: "1" },
    seeds: { type: "string", default: isBrief ? "2" : "20" },
    shrink: { type: "boolean" },
    http: { type: "boolean" },
    moldau: { type: "string", default: launcher },
  },
);

/** Seeds take turns. Only the pauses of the exporter and of a group's first rebalance differ from the defaults. */
const DEPLOYMENTS = [[], ["--brokers", "3", "--gateways", "2"]];
const seeds = Array.from({ length: Number(values.seeds) }, (_, i) => Number(values.from) + i);

describeUnless(spawnSync("go", ["version"]).error !== undefined && "go not found")("traces", () => {
  let collector: Collector;
  beforeAll(async () => (collector = await startCollector(values.http ? "http" : "grpc")));
  afterAll(() => collector.program.stop());

  function launch(args: string[]): Program {
    const otel = {
      OTEL_EXPORTER_OTLP_ENDPOINT: collector.url,
      OTEL_EXPORTER_OTLP_PROTOCOL: values.http ? "http/protobuf" : "grpc",
      OTEL_BSP_SCHEDULE_DELAY: "100",
    };
    return Program.node([values.moldau, ...args], { env: { ...process.env, ...otel } });
  }

  for (const [index, args] of DEPLOYMENTS.entries()) {
    describe(["moldau up", ...args].join(" "), () => {
      let setting: Setting;
      beforeAll(async () => {
        const config = { "group.initial.rebalance.delay.ms": 0 };
        setting = { cluster: await startLocalCluster({ args, config, launch }), collector, launch };
      });
      afterAll(() => setting.cluster.stop());

      for (const seed of seeds.filter((each) => each % DEPLOYMENTS.length === index))
        check(`seed ${seed}`, () => checkSeed(seed, setting));
    });
  }
});

async function checkSeed(seed: number, setting: Setting): Promise<string> {
  let plan: Plan = planOf(seed);
  const { faults, spans } = await runPlan(plan, setting);
  if (faults.length === 0) return `seed ${seed}: ${plan.events.length} events, ${spans} spans`;
  for (const event of values.shrink ? plan.events.toReversed() : []) {
    const smaller = { ...plan, events: plan.events.filter((each) => each !== event) };
    if ((await runPlan(smaller, setting)).faults.some(({ kind }) => kind === faults[0]!.kind)) plan = smaller;
  }
  const lines = [
    `seed ${seed}: ${[...new Set(faults.map(({ kind }) => kind))].join(", ")}`,
    ...faults.slice(0, 5).map(({ text }) => text),
    JSON.stringify(plan),
    `npm run verify -- traces --from ${seed} --seeds 1 --shrink`,
  ];
  assert.fail(lines.join("\n"));
}
