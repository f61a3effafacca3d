import { parseArgs } from "node:util";
import { loadConfig, mountedConfigFile, settingsForOtherRoles } from "@moldau/config";
import { formatOnce, mountPoints, unusedVolumeWarnings } from "@moldau/container";
import { createTelemetry } from "@moldau/telemetry";
import { startAdminServer, type AdminServer } from "../admin-server";
import { type LoadConsole, mountConsole } from "../console/mount-console";
import { startHost } from "../host";
import { httpNamesOf } from "../http-names";
import { adminAddress } from "../protection/decide";
import { directoriesOf } from "../protection/own-cluster";
import { refuseDataOfKafka } from "../kafka-data";
import { isOfKafka, nodeOfKafka } from "../kafka-node";
import { linkToParent } from "./parent-link";
import { runUntilStopped, UsageError } from "./process-life";
import { reportWaiting } from "./report-waiting";
import { serverHelp } from "./server-help";
import { reportStatus } from "./server-status";
import { stopTimes } from "./stop-times";
import { withNodeId } from "../registration/ephemeral-node";
import type { Role } from "../role";

/** After an ordinary start, the admin port opens last. A node without a quorum opens it after this time, to report what it waits for. */
const START_WAIT_MS = 3_000;

export interface ServerCommandOptions {
  /** The command as the user types it: `moldau server`, `moldau-broker`. */
  program: string;
  /** The roles that this program contains. */
  roles: readonly Role[];
  /** The roles to run without --roles and process.roles. */
  defaultRoles: readonly Role["name"][];
  /** Loads the console, at the first request for it. */
  console?: LoadConsole;
}

/**
 * Runs one process of a deployment until it is stopped. Exit status 0 after a clean stop, 1 if a role failed, 2 if configuration,
 * arguments, a port or a data directory prevent the start.
 */
export async function serverCommand(args: string[], options: ServerCommandOptions): Promise<void> {
  const { values, positionals } = (() => {
    try {
      return parseArgs({
        args,
        options: {
          config: { type: "string" },
          roles: { type: "string" },
          option: { type: "string", short: "o", multiple: true },
          // As for Kafka's own start script, which also takes the file without --config.
          override: { type: "string", multiple: true },
          strict: { type: "boolean" },
          "shared-config": { type: "boolean" },
          help: { type: "boolean", short: "h" },
        },
        allowPositionals: true,
        strict: true,
      });
    } catch (error) {
      // Node's further sentences suggest passing a misspelled option as a positional argument.
      const problem = (error as Error).message.split(/\.\s/)[0]!.replace(/^\w/, (first) => first.toLowerCase());
      throw new UsageError(`${problem}; see ${options.program} --help`);
    }
  })();
  if (values.help) {
    process.stdout.write(serverHelp(options));
    return;
  }
  const file = values.config ?? positionals.shift();
  if (positionals.length > 0) {
    throw new UsageError(`${positionals[0]}: give one configuration file; see ${options.program} --help`);
  }
  const overrides = new Map([...(values.override ?? []), ...(values.option ?? [])].map((item) => splitOption(item)));
  if (values.roles) overrides.set("process.roles", values.roles);
  const loaded = loadConfig({ file, readsMountedFile: true, env: process.env, overrides, strict: values.strict });
  // Only the program with all four roles translates a Kafka configuration. The others run just the role that they are named after.
  const translated = options.roles.length === 4 && isOfKafka(loaded) ? nodeOfKafka(loaded) : loaded;
  const names = translated.isSet("process.roles") ? translated.list("process.roles") : [...options.defaultRoles];
  const roles = names.map((name) => {
    const role = options.roles.find((candidate) => candidate.name === name);
    if (!role) {
      throw new UsageError(
        `process.roles: "${name}" is not a role of ${options.program}; it has ${options.roles.map((r) => r.name).join(", ")}`,
      );
    }
    return role;
  });
  if (roles.length === 0) {
    // A configuration for Kafka 3 with ZooKeeper has no roles. The messages about its other keys explain that.
    const hints = translated.mistakes().map((mistake) => `\n${mistake}`);
    throw new UsageError(
      `no role to run: give --roles or process.roles; see ${options.program} --help${hints.join("")}`,
    );
  }
  const config = withNodeId(translated, names);

  refuseDataOfKafka(config);
  if (names.includes("controller") && isForKafkaImage(file)) formatOnce(directoriesOf(config).slice(0, 1));
  const nodeId = config.number("node.id");
  const telemetry = createTelemetry({ config, service: `moldau-${names.join("-")}`, nodeId });
  for (const warning of config.warnings()) telemetry.log.warn(warning);
  if (!values["shared-config"]) {
    for (const warning of settingsForOtherRoles(config.given(), names)) telemetry.log.warn(warning);
  }
  if (translated === loaded && isOfKafka(loaded)) {
    telemetry.log.warn(
      "no other role can reach this node: listeners has no RPC://host:port; " +
        "to run an Apache Kafka configuration file, use moldau server",
    );
  }
  const directories = names.includes("broker") || names.includes("controller") ? directoriesOf(config) : [];
  // The images set this variable, as Podman and systemd do. On a whole machine, such a volume may belong to Kafka itself.
  if (process.env["container"] && directories.length > 0) {
    for (const warning of unusedVolumeWarnings(mountPoints(), directories)) telemetry.log.warn(warning);
  }
  await runUntilStopped(telemetry, stopTimes(config), async (life) => {
    const reportStarted = await reportStatus({ config, dataDir: directories[0], log: telemetry.log, life });
    const host = await startHost({
      nodes: [{ nodeId, config, roles }],
      telemetry,
      onFatal: life.fatal,
      onStopProgress: life.noteStopProgress,
      startWaitMs: START_WAIT_MS,
    });
    let admin: AdminServer | undefined;
    const endReports = reportWaiting({ notReady: () => host.notReady(), report: (text) => telemetry.log.info(text) });
    const stop = async () => {
      endReports();
      await host.stop();
      await admin?.close();
      await telemetry.shutdown();
    };
    try {
      const address = adminAddress(config);
      if (address !== undefined) {
        admin = await startAdminServer({
          ...address,
          tls: host.security.adminTls,
          servesOnlyProbes: host.security.protection.admin === "nobody",
          names: httpNamesOf(config),
          console:
            options.console &&
            mountConsole(options.console, {
              config,
              log: telemetry.log,
              cluster: {
                nodes: () => host.view.nodes(),
                mayEnforceAcls: () => host.view.mayEnforceAcls(),
                reports: (part) => host.view.reports(part),
                traces: (query) => host.traces(query),
              },
            }),
          source: {
            notReady: (query) => host.notReady(query),
            metrics: () => telemetry.metrics.render(),
            traces: (query) => host.traces(query),
          },
        });
      }
    } catch (error) {
      await stop();
      throw error;
    }
    reportStarted({ host, admin });
    const link = linkToParent({
      status: () => ({ notReady: host.notReady(), addresses: host.kafkaAddresses(), warnings: host.settingWarnings() }),
      metrics: () => telemetry.metrics.render(),
      traces: (query) => host.ownTraces(query),
      view: host.view,
      stop: life.stop,
      reopenLog: () => telemetry.reopenLog(),
    });
    return { stop, failed: link.failed, stopAdvances: link.stopAdvances };
  });
}

/** Whether the node is configured as a container of Kafka's images is. Their start scripts format an empty directory. */
function isForKafkaImage(file: string | undefined): boolean {
  const { env } = process;
  return (
    file === undefined &&
    Boolean(env["KAFKA_PROCESS_ROLES"] || env["KAFKA_CFG_PROCESS_ROLES"] || mountedConfigFile(env))
  );
}

/** Splits `key=value`. @throws UsageError */
export function splitOption(item: string): [string, string] {
  const at = item.indexOf("=");
  if (at < 1) throw new UsageError(`-o ${item}: give it as key=value, e.g. -o num.partitions=3`);
  return [item.slice(0, at).trim(), item.slice(at + 1).trim()];
}
