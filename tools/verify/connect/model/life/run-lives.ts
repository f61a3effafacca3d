// Starts the cluster on which the seeds of `life.ts` run.
import type { Options } from "../scenario";
import { Life, type Stage } from "./life";
import { openServiceAddress } from "./service-address";
import { type Site, startSite } from "./site";

const MIRROR = "primary";

export async function runLives(
  server: string,
  { dialect, subject }: Options,
  {
    seeds,
    isExactlyOnce,
    traces,
    only,
    checkout,
  }: { checkout: string | undefined; only: string; seeds: readonly number[]; isExactlyOnce: boolean; traces: boolean },
): Promise<boolean> {
  const address = await openServiceAddress(Number(dialect.sourceConfig["database.port"]));
  let site = await startSite({ isExactlyOnce, checkout });
  const stage: Stage = {
    ...site.clients,
    dialect,
    subject,
    address,
    moldau: (...words) => site.moldau(...words, "--url", site.url),
    crash: () => site.crash(),
    async failOver(steps) {
      const [primary, standby] = [site, await startSite({ isExactlyOnce, checkout })];
      try {
        await followUntilCutOff(standby, primary, steps);
      } catch (error) {
        await standby.kill();
        throw error;
      }
      Object.assign(stage, (site = standby).clients);
      await primary.kill();
      await standby.moldau("mirror", "failover", MIRROR, "--yes");
      const [mirror] = (await stage.admin.mirror({ action: "describe" })).mirrors;
      await stage.admin.mirror({ action: "delete", name: MIRROR });
      return mirror!.review!.workloads.flatMap(({ name, isStopped }) => (isStopped ? name : []));
    },
  };
  const sums = { passed: 0, checks: 0, rows: 0, marks: 0 };
  try {
    for (const seed of seeds) {
      const life = new Life(stage, seed);
      const error = await life.run(only ? new RegExp(only) : undefined).then(
        () => undefined,
        (error: Error) => error,
      );
      if (traces)
        console.log(
          life.trace.map((line) => line.slice(0, 300)).join("\n"),
          error ? site.output().slice(-4000) : "",
          error ?? "",
        );
      if (error)
        console.log(
          `FAILED ${error.message}\n  npm run verify -- capture-model ${server} --life --first=${seed} --seeds=1 --trace${isExactlyOnce ? " --exactly-once" : ""}${only && ` --only='${only}'`}`,
        );
      else sums.passed++;
      for (const key of ["checks", "rows", "marks"] as const) sums[key] += life.totals[key];
    }
  } finally {
    address.close();
    await site.kill();
  }
  console.log(
    `${server}: ${sums.passed} of ${seeds.length} lives passed; ${sums.checks} new readers found ${sums.rows} rows; ${sums.marks} marks lie at commits`,
  );
  return sums.passed === seeds.length;
}

async function followUntilCutOff(
  standby: Site,
  primary: Site,
  { whileLinked, whileCutOff }: Parameters<Stage["failOver"]>[0],
): Promise<void> {
  await standby.moldau("mirror", "create", MIRROR, "--source", primary.clients.bootstrap.join(), "--standby");
  await standby.moldau("mirror", "status", MIRROR, "--wait");
  await Promise.all([whileLinked(), standby.clients.admin.mirror({ action: "pause", name: MIRROR })]);
  await whileCutOff();
}
