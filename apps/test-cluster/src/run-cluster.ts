import { formatAddress } from "@moldau/base";
import { fromJson, loadApiServer, RemoteCluster, testkit } from "@moldau/cluster-api";
import type { TestCluster, TestClusterOptions } from "@moldau/testkit";
import { forwardServices } from "./forward-services";
import { prepareCleanup } from "./life/cleanup";
import { Lifetime } from "./life/lifetime";
import { environmentOf, runCommand } from "./life/run-command";
import { UsageError } from "./usage-error";

export interface Launch {
  readonly options: TestClusterOptions;
  readonly api: { readonly host: string; readonly port: number; readonly names?: readonly string[] };
  /** Where the HTTP services accept connections besides loopback. */
  readonly servicesHost?: string;
  /** The program to run, and its arguments. Empty if there is none. */
  readonly command: readonly string[];
}

/** Enough for the response to `stop`. Waits that are still in progress are cut off. */
const RESPONSE_GRACE_MS = 200;

/** Runs a cluster until its lifetime or the command ends, removes it, and resolves to the exit status. */
export async function runCluster({ options, api, servicesHost, command }: Launch): Promise<number> {
  const hasCommand = command.length > 0;
  const lifetime = new Lifetime({ ownsInput: !hasCommand });
  const callersEnvironment = { ...process.env };
  await using cleanup = prepareCleanup();
  // The other commands need neither of these large modules.
  const [{ startCluster }, { listenForOperations, validate }] = await Promise.all([
    import("@moldau/testkit"),
    loadApiServer(),
  ]);
  try {
    // The other flags are checked when they are parsed.
    if ([options.sasl, options.sql, options.connect].some(isGivenAsJson)) validate(testkit.options, options);
  } catch (error) {
    throw new UsageError((error as Error).message);
  }
  // The API listens before the cluster starts. Its requests wait for the start.
  const started = Promise.withResolvers<RemoteCluster>();
  const listener = await listenForOperations(api, started.promise);
  await using cluster = await startCluster(fromJson(testkit.options, options) as TestClusterOptions);
  if (servicesHost !== undefined) await forwardServices(cluster, servicesHost);

  const apiUrl = `http://${formatAddress(reachable(api.host), listener.port)}`;
  // A command that stops the cluster still has to finish, and to return its status.
  const remote = new RemoteCluster(hasCommand ? cluster : endingAtStop(cluster, lifetime), apiUrl);
  started.resolve(remote);
  try {
    const environment = { ...callersEnvironment, ...environmentOf(cluster, apiUrl) };
    if (hasCommand) return await runCommand(command, environment, { lifetime, cleanup });
    process.stdout.write(`${JSON.stringify(remote.describe())}\n`, (error) => {
      // A failed write is the only sign of a caller that exited during startup, before its pid and the input were watched.
      if (error) lifetime.end();
    });
    lifetime.beginToWatchInput();
    await lifetime.ended;
    return 0;
  } finally {
    await listener.close(RESPONSE_GRACE_MS);
  }
}

function endingAtStop(cluster: TestCluster, lifetime: Lifetime): TestCluster {
  return { ...cluster, stop: () => cluster.stop().finally(() => lifetime.end()) };
}

function reachable(host: string): string {
  return host === "0.0.0.0" || host === "::" ? "127.0.0.1" : host;
}

function isGivenAsJson(option: unknown): boolean {
  return option !== undefined && option !== true;
}
