import { existsSync, readdirSync, rmSync, statSync, utimes, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { listenerSecurity, loadConfig } from "@moldau/config";
import type { ClusterSource } from "@moldau/console-api";
import { DirectoryInUseError, makePrivateDirectory, nodeDisk } from "@moldau/disk";
import {
  type AdminServer,
  type AdminSource,
  certifyLocalNodes,
  chooseFreePorts,
  formatControllers,
  httpNamesOf,
  keysOfOneNode,
  mountConsole,
  type NodePlan,
  planTopology,
  type ProcessLife,
  refuseDataOfKafka,
  reportWaiting,
  runUntilStopped,
  type StopTimes,
  stopTimes,
  startAdminServer,
  startHost,
  UsageError,
} from "@moldau/host";
import {
  createTelemetry,
  type FinishedSpan,
  openAuditLog,
  querySpans,
  type Tracing,
  writeStandard,
} from "@moldau/telemetry";
import { allRoles } from "../all-roles";
import { checkAdminPort } from "./admin-port";
import { resourcesToApply } from "./apply-files";
import { removeAddresses, writeAddresses } from "./background/addresses-file";
import { detach, READY_LINE } from "./background/detach";
import { HttpServices } from "./http/http-services";
import { checkConnectFlags } from "./http/open-connect";
import { exposureWarning, planServices } from "./http/plan-services";
import { useOwnCertificate } from "./own-certificate";
import { announceRestore, printRestoreReport, restoreSettings } from "./restore";
import { scatteredLogs } from "./scattered-logs";
import { findSecureCluster } from "./secure/secure-cluster";
import { ADMINISTRATOR } from "./secure/secured-settings";
import { freeReservesIfFull } from "./free-reserves";
import { Supervisor } from "./supervisor";
import { parseUpArguments, type UpArguments } from "./up-options";

/** The running cluster, in one process or several. */
interface Cluster extends AdminSource, Omit<ClusterSource<FinishedSpan>, "traces"> {
  bootstrap(): Promise<string[]>;
  settingWarnings(): Promise<string[]> | string[];
  stop(): Promise<void>;
  reopenLogs?(): void;
  /** Rejects when the cluster can never become ready with this configuration. */
  refused: Promise<never>;
}

const readyPollMs = 25;
const PID_FILE = "up.pid";

/**
 * `moldau up`: runs a local cluster until SIGINT or SIGTERM. It plans the nodes and validates all settings before it writes
 * anything. It then locks the data directory, starts the nodes (in this process, or with --split in one process each), opens
 * the admin port and the HTTP services, applies the resources of --apply, and prints the ready line.
 */
export async function upCommand(args: readonly string[]): Promise<void> {
  const options = parseUpArguments(args);
  if (!options) return;
  if (options.detach) return detach(args);
  // The user's settings take precedence over those of the topology.
  const userConfig = loadConfig({
    file: options.configFile,
    env: process.env,
    shell: { report: (line) => writeStandard(2, `${line}\n`) },
    overrides: options.overrides,
    strict: options.strict,
    directories: nodesIn(options.dataDir),
  });
  const secure = findSecureCluster(options.dataDir, { isWanted: options.secure, given: userConfig.given() });
  if (options.servesTenants && secure === undefined) throw new UsageError("--serve-tenants needs --secure");
  const overrides = new Map([
    ...(secure?.settings ?? []),
    ...scatteredLogs(options),
    ...userConfig.given(),
    ...restoreSettings(options, userConfig),
  ]);
  const deployment = { ...options, overrides, ...(secure && { clientListener: "SASL_SSL" }) };
  // A plan is one node, with its roles and settings.
  const plans = planTopology(await chooseFreePorts(deployment));
  for (const plan of plans) for (const [key, value] of secure?.settingsOf(plan) ?? []) plan.config.set(key, value);
  for (const plan of plans) useOwnCertificate(plan);
  checkAdminPort(options.adminPort, plans);
  // Reject a wrong key before anything is written or started.
  const configs = plans.map((plan) => ({ plan, config: loadConfig({ overrides: plan.config }) }));
  for (const { config } of configs) refuseDataOfKafka(config);
  const gateway = configs.find(({ plan }) => plan.roles.includes("gateway"))!.config;
  const { plans: servicePlans, omission } = planServices(options.http, { gateway, isSecure: secure !== undefined });
  if (omission) writeStandard(2, `note: ${omission}\n`);
  const exposure = secure ? undefined : exposureWarning(servicePlans);
  if (exposure) writeStandard(2, `warning: ${exposure}\n`);
  for (const warning of await checkConnectFlags(options.connect)) writeStandard(2, `warning: ${warning}\n`);
  const apply = await resourcesToApply(options);
  const releaseDataDirectory = await claimDataDirectory(options.dataDir);
  for (const note of options.notes) writeStandard(2, `note: ${note}\n`);
  announceRestore(configs[0]!.config);
  const password = await secure?.create(plans);
  formatControllers(plans);
  if (options.split) await certifyLocalNodes(plans, options.dataDir);
  const telemetry = createTelemetry({
    config: configs[0]!.config,
    service: "moldau-up",
    nodeId: 0,
    file: join(options.dataDir, "log", options.split ? "up.log" : "standalone-1.log"),
    terminalLevel: "error",
  });
  for (const mistake of userConfig.mistakes()) writeStandard(2, `warning: ${mistake}\n`);
  const managedKeys = [...userConfig.given().keys()].filter((key) => keysOfOneNode.has(key));
  if (managedKeys.length > 0) {
    telemetry.log.warn(
      `${managedKeys.join(", ")}: moldau up manages these settings; ` +
        "to run a node from your own configuration, use moldau server",
    );
  }
  for (const warning of userConfig.warnings()) telemetry.log.warn(warning);
  if (userConfig.isSet("moldau.log.file")) {
    telemetry.log.warn(
      `moldau.log.file: moldau up writes a file for each process into ${join(options.dataDir, "log")}`,
    );
  }
  try {
    await runUntilStopped(telemetry, stopTimes(userConfig), async (life) => {
      const cluster = options.split
        ? startSplit(options, plans, life, stopTimes(userConfig), telemetry.tracing)
        : await startInProcess(configs, telemetry, life);
      const ready = becomeReady(cluster);
      let admin: AdminServer | undefined;
      const names = httpNamesOf(gateway);
      const services = new HttpServices({
        names,
        dataDir: options.dataDir,
        servesTenants: options.servesTenants,
        sql: options.sql,
        logDirs: configs.flatMap(({ plan, config }) => (plan.roles.includes("broker") ? config.list("log.dirs") : [])),
        log: telemetry.log,
        audit: openAuditLog(userConfig, 0),
        tracing: telemetry.tracing,
        bootstrap: () => ready.then(() => cluster.bootstrap()),
        subjectClaim: listenerSecurity(gateway, "SASL_SSL").read("sasl.oauthbearer.sub.claim.name", "OAUTHBEARER"),
        connect: options.connect,
        traces: {
          endpoint: configs[0]!.config.string("moldau.otlp.endpoint"),
          sampleRatio: configs[0]!.config.number("moldau.trace.sample.ratio"),
        },
        secure: secure?.forServices,
      });
      const stop = async () => {
        await services.stop();
        await cluster.stop();
        await admin?.close();
        await telemetry.shutdown();
        await releaseDataDirectory();
      };
      try {
        const console = mountConsole(() => import("@moldau/console"), {
          config: gateway,
          log: telemetry.log,
          cluster,
          serviceUrls: () => services.urls,
        });
        let pending = apply ? ["applying resources"] : [];
        const source = { ...cluster, notReady: async () => [...(await cluster.notReady()), ...pending] };
        admin = await startAdminServer({ host: "127.0.0.1", port: options.adminPort, names, source, console });
        await services.listen(servicePlans);
        const report = (text: string) => writeStandard(2, `${text}\n`);
        const endReports = reportWaiting({ notReady: () => cluster.notReady(), report });
        await Promise.race([ready, cluster.refused, life.ended]).finally(endReports);
        if (apply && !life.isEnding()) {
          const client = await services.ownClient("moldau-up");
          await Promise.race([apply({ client, urls: services.urls }), life.ended]);
          pending = [];
        }
        if (!life.isEnding()) {
          await printRestoreReport(configs[0]!.config);
          const bootstrap = (await cluster.bootstrap()).join(",");
          const files = secure?.writeClientFiles(bootstrap.split(","), password!, services.lastingRegistryUrl);
          if (files !== undefined) {
            writeStandard(1, `user ${ADMINISTRATOR}, password ${password}; files for clients are in ${files}\n`);
          }
          for (const warning of await cluster.settingWarnings()) writeStandard(2, `warning: ${warning}\n`);
          // Standard output is for scripts.
          if (userConfig.string("moldau.console.access") !== "off")
            writeStandard(2, `console: http://${admin.host}:${admin.port}/console/\n`);
          services.announce();
          const adminUrl = `http://${admin.host}:${admin.port}`;
          writeAddresses(options.dataDir, {
            bootstrap,
            admin: adminUrl,
            services: { ...services.urls, postgres: services.postgresUrl },
          });
          writeStandard(1, `${READY_LINE} bootstrap=${bootstrap} admin=${adminUrl}\n`);
          services.resume();
          cluster.refused.catch((error: Error) => life.fatal(error));
        }
      } catch (error) {
        await stop();
        throw error;
      }
      // `moldau down` keeps waiting as long as the modification time of `run` advances.
      const stopAdvances = () => utimes(join(options.dataDir, "run"), new Date(), new Date(), () => undefined);
      return { stop, stopAdvances, reopenLogs: () => cluster.reopenLogs?.() };
    });
  } finally {
    await releaseDataDirectory();
  }
}

async function becomeReady(cluster: Cluster): Promise<void> {
  while ((await cluster.notReady()).length > 0) await delay(readyPollMs);
}

async function startInProcess(
  configs: readonly { plan: NodePlan; config: ReturnType<typeof loadConfig> }[],
  telemetry: ReturnType<typeof createTelemetry>,
  life: ProcessLife,
): Promise<Cluster> {
  const host = await startHost({
    nodes: configs.map(({ plan, config }) => ({
      nodeId: plan.nodeId,
      config,
      roles: plan.roles.map((name) => allRoles.find((role) => role.name === name)!),
    })),
    telemetry,
    onFatal: life.fatal,
    onStopProgress: life.noteStopProgress,
  });
  return {
    notReady: () => host.notReady(),
    bootstrap: async () => host.kafkaAddresses(),
    metrics: () => telemetry.metrics.render(),
    traces: (query) => host.traces(query),
    nodes: () => host.view.nodes(),
    reports: (part) => host.view.reports(part),
    settingWarnings: () => host.settingWarnings(),
    stop: () => host.stop(),
    refused: new Promise(() => undefined),
  };
}

function startSplit(
  options: UpArguments,
  plans: NodePlan[],
  life: ProcessLife,
  { processMs }: StopTimes,
  tracing: Tracing,
): Cluster {
  const supervisor = new Supervisor({
    plans,
    dataDir: options.dataDir,
    restart: options.restart,
    // This process needs the last second for itself.
    stopMs: processMs - 1_000,
    onStopProgress: life.noteStopProgress,
    programOf,
    say: (line) => {
      if (!life.isEnding()) writeStandard(2, `${line}\n`);
    },
  });
  supervisor.start();
  return {
    notReady: () => supervisor.notReady(),
    bootstrap: () => supervisor.bootstrap(),
    metrics: () => supervisor.metrics(),
    // The HTTP services run in this process.
    traces: async (query) => (await Promise.all([supervisor.traces(query), querySpans(tracing, query)])).flat(),
    nodes: () => supervisor.nodes(),
    reports: (part) => supervisor.reports(part),
    settingWarnings: () => supervisor.settingWarnings(),
    stop: () => supervisor.stop(),
    reopenLogs: () => supervisor.reopenLogs(),
    refused: supervisor.refused,
  };
}

/** The program of a role: beside this one in an installed package, in a folder of its own in a checkout. */
function programOf(role: string): string {
  const beside = join(__dirname, `${role}.cjs`);
  return existsSync(beside) ? beside : join(__dirname, "..", "..", role, "dist", `${role}.cjs`);
}

/**
 * Creates the data directory, checks that it is writable, and locks it for this process: two clusters in one directory would
 * destroy each other's files. Returns a function that releases the lock.
 */
async function claimDataDirectory(dataDir: string): Promise<() => Promise<void>> {
  const run = join(dataDir, "run");
  try {
    await freeReservesIfFull(dataDir);
    for (const folder of [dataDir, run, join(dataDir, "log")]) makePrivateDirectory(folder);
    const lock = await nodeDisk.lock(run, "cluster");
    try {
      // The pid files are for people and scripts. Those of an earlier cluster refer to processes that no longer exist.
      for (const name of readdirSync(run)) if (name.endsWith(".pid")) rmSync(join(run, name), { force: true });
      removeAddresses(dataDir);
      writeFileSync(join(run, PID_FILE), `${process.pid}\n`);
    } catch (error) {
      await lock.release();
      throw error;
    }
    return async () => {
      rmSync(join(run, PID_FILE), { force: true });
      removeAddresses(dataDir);
      await lock.release();
    };
  } catch (error) {
    if (error instanceof DirectoryInUseError) {
      throw new UsageError(
        error.unsureOf === undefined
          ? `${dataDir} is in use by the cluster of ${error.holder}: ` +
              "stop that cluster, or choose another directory with --data"
          : `${error.message}, or choose another directory with --data`,
      );
    }
    throw new UsageError(
      `cannot use ${dataDir} as the data directory: ${(error as Error).message}; choose another one with --data`,
    );
  }
}

/** The directories of the cluster's nodes; none if `dataDir` is a file, which is rejected later. */
function nodesIn(dataDir: string): string[] {
  const isDirectory = statSync(dataDir, { throwIfNoEntry: false })?.isDirectory();
  return isDirectory ? readdirSync(dataDir).map((name) => join(dataDir, name)) : [];
}
