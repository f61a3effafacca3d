// The shared graph of views after an upgrade, with separate roles, and in a tenant. tools/verify/sql/README.md describes the checks.
import assert from "node:assert/strict";
import { join } from "node:path";
import { createAdmin } from "@moldau/client";
import { bundleOf, freePort, Program, startLocalCluster } from "../../../support/cluster";
import { ConnectApi } from "../../../support/connect/connect-api";
import { startMoldauWorker } from "../../../support/connect/moldau-worker";
import { findPostgres, PostgresServer } from "../../../support/connect/postgres-server";
import { argumentsOf, check, describeUnless, includesLong, temporaryFolder } from "../../../support/suites";
import { lacksRelease, releaseTree } from "../../releases/releases";
import { enterTenant, tenantArguments } from "../../tenants/in-tenant";
import { ServerProcess } from "../deployment/server-process";
import { Site } from "../view-copies/site";
import { Dashboard } from "./dashboard";

argumentsOf("npm run verify -- sql shared-views [--brief]", {});

const config = {
  "group.initial.rebalance.delay.ms": 0,
  "offsets.topic.num.partitions": 2,
  "transaction.state.log.num.partitions": 2,
};

/** Runs the steps that `work` has deferred after it, the last one first. */
async function withCleanUp<T>(work: (defer: (step: () => Promise<unknown>) => void) => Promise<T>): Promise<T> {
  const steps: (() => Promise<unknown>)[] = [];
  try {
    return await work((step) => void steps.unshift(step));
  } finally {
    for (const step of steps) await step();
  }
}

function upgrade(): Promise<string> {
  return withCleanUp(async (defer) => {
    const folder = temporaryFolder("shared-views");
    const { directory } = releaseTree();
    const postgres = await PostgresServer.start();
    defer(() => postgres.stop());
    const port = await freePort();
    const args = ["--no-rest"];
    for (const service of ["registry", "connect", "sql"]) args.push(`--${service}-port`, `${await freePort()}`);
    const start = async (root?: string) => {
      const launch = (words: string[]) => Program.node([bundleOf("standalone", root), ...words]);
      const cluster = await startLocalCluster({ port, args, config, data: join(folder, "data"), launch });
      defer(() => cluster.stop("SIGKILL"));
      return cluster;
    };
    const released = await start(directory);
    const admin = createAdmin({ bootstrap: released.bootstrap });
    defer(() => admin.close());
    const dashboard = new Dashboard(postgres, admin, await released.serviceUrl("sql"));
    const connect = new ConnectApi(await released.serviceUrl("connect"));
    await dashboard.create(connect, { avro: ["countries", "amounts"] });
    await dashboard.untilShared();
    await dashboard.change();
    const stored = await dashboard.records();
    await released.stop();

    await start();
    await dashboard.untilShared();
    assert.deepEqual(await dashboard.records(), stored);
    await dashboard.change();
    await dashboard.expectToDeleteEveryKey();
    return `${Object.keys(stored).length} views with ${Object.values(stored).flat().length} records continued without a change`;
  });
}

/** `kill` ends the server that owns the graph, and provides another. */
async function liveThrough(dashboard: Dashboard, connect: ConnectApi, kill: () => Promise<void>): Promise<void> {
  await dashboard.create(connect);
  await dashboard.untilShared();
  await dashboard.change();
  const published = await dashboard.records();
  await kill();
  await dashboard.untilEqual();
  assert.deepEqual(await dashboard.records(), published);
  await dashboard.change();
  await dashboard.expectToDeleteEveryKey();
}

describeUnless(!findPostgres() && "PostgreSQL is not installed")("shared-views", () => {
  describeUnless(lacksRelease())("the last release", () => check("its views continue", upgrade));

  check("a tenant", () =>
    withCleanUp(async (defer) => {
      const postgres = await PostgresServer.start();
      defer(() => postgres.stop());
      const port = await freePort();
      const cluster = await startLocalCluster({ port, config, args: tenantArguments(port) });
      defer(() => cluster.stop("SIGKILL"));
      const tenancy = await enterTenant(cluster.bootstrap);
      defer(() => tenancy.finish());
      const { bootstrap } = tenancy;
      const worker = await startMoldauWorker({ bootstrap: bootstrap.join() });
      defer(() => worker.stop("SIGKILL"));
      const server = await ServerProcess.start(bootstrap, temporaryFolder("shared-views"));
      defer(() => server.program.stop("SIGKILL"));
      const admin = createAdmin({ bootstrap });
      defer(() => admin.close());
      await liveThrough(new Dashboard(postgres, admin, server.url), worker.api, async () => {
        await server.program.stop("SIGKILL");
        await server.restart();
      });
    }),
  );

  if (!includesLong) return;
  check("separate roles with certificates", async () => {
    const site = new Site({ isSplit: true, sharesDatabase: true });
    try {
      await site.start();
      const [first, second] = site.servers;
      const dashboard = new Dashboard(site.source, site.admin, second!.url);
      await liveThrough(dashboard, site.worker.api, async () => void (await first!.program.stop("SIGKILL")));
    } finally {
      await site.stop();
    }
  });
});
