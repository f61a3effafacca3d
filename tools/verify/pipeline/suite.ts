// npm run verify -- pipeline: the manual's example pipeline on separate, secured processes.
import { spawnSync } from "node:child_process";
import { findPostgres } from "../../support/connect/postgres-server";
import { argumentsOf, check, checkEach, describeUnless, includesLong } from "../../support/suites";
import { type Collector, startCollector } from "./collector";
import { faults } from "./faults";
import { Observers } from "./observers";
import { Platform } from "./platform";
import { traceChecks } from "./traces";

argumentsOf(
  `npm run verify -- pipeline [-- --brief] [--only=PATTERN,…]
Follows traces through the example pipeline, and then breaks each stage in turn. --brief breaks only the sink.
Needs go, prometheus and PostgreSQL.`,
  {},
);

const missing = [
  ...["go", "prometheus"].filter((name) => spawnSync(name, ["--help"]).error !== undefined),
  ...(findPostgres() ? [] : ["PostgreSQL"]),
];

describeUnless(missing.length > 0 && `${missing.join(" and ")} not found`)("pipeline-test", () => {
  let collector: Collector;
  let platform: Platform;
  beforeAll(async () => {
    collector = await startCollector();
    platform = new Platform(collector.url);
    await platform.start();
    for (const name of ["billing", "cashier", "mailer"] as const) platform.startStage(name);
  });
  afterAll(async () => {
    await platform.stop();
    await collector.program.stop();
  });

  describe("traces", () => checkEach(traceChecks, () => ({ platform, collector })));

  describe("faults", () => {
    let observers: Observers;
    beforeAll(async () => {
      platform.startStage("shop");
      observers = await Observers.start(platform);
      await observers.expectQuiet();
    });
    afterAll(() => observers.prometheus.stop());

    for (const [name, fault] of Object.entries(faults).slice(0, includesLong ? undefined : 1)) {
      check(`without ${name}`, async () => {
        await fault.cause(platform);
        const message = await observers.expectNamed(fault).finally(() => fault.repair(platform));
        await observers.expectQuiet();
        return message;
      });
    }
  });
});
