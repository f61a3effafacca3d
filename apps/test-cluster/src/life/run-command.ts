import { spawn } from "node:child_process";
import { once } from "node:events";
import { constants } from "node:os";
import { isatty } from "node:tty";
import type { TestCluster } from "@moldau/testkit";
import type { Cleanup } from "./cleanup";
import type { Lifetime } from "./lifetime";

export const URL_VARIABLE = "MOLDAU_TEST_CLUSTER";

/** How long a command may take to end after the cluster's lifetime, before it gets SIGKILL. */
const GRACE_MS = 10_000;
/** The statuses of a POSIX shell. */
const NOT_EXECUTABLE = 126;
const NOT_FOUND = 127;
const FIRST_SIGNAL_STATUS = 128;

/** The variables that the other commands of `moldau` read. Those of absent services are removed, so that they name no other cluster. */
export function environmentOf(cluster: TestCluster, apiUrl: string): NodeJS.ProcessEnv {
  return {
    [URL_VARIABLE]: apiUrl,
    MOLDAU_BOOTSTRAP: cluster.bootstrap.join(),
    MOLDAU_PROFILE: undefined,
    MOLDAU_SCHEMA_REGISTRY: cluster.registryUrl,
    MOLDAU_REST: cluster.restUrl,
    MOLDAU_SQL_SERVER: cluster.sqlUrl,
    MOLDAU_CONNECT: cluster.connectUrl,
  };
}

/** Runs a command with this process's standard streams, ends it with the lifetime, and resolves to its status as a shell would. */
export async function runCommand(
  [program, ...args]: readonly string[],
  env: NodeJS.ProcessEnv,
  { lifetime, cleanup }: { lifetime: Lifetime; cleanup: Cleanup },
): Promise<number> {
  const child = spawn(program!, args, { env, stdio: "inherit" });
  cleanup.include(child);
  // A terminal sends Ctrl-C to the command too. The command may handle it and continue, as a debugger does.
  if (isatty(0)) lifetime.ignore("SIGINT");
  void lifetime.ended.then((signal = "SIGTERM") => {
    child.kill(signal);
    setTimeout(() => child.kill("SIGKILL"), GRACE_MS);
  });
  try {
    const [status, signal] = (await once(child, "exit")) as [number | null, NodeJS.Signals | null];
    return status ?? FIRST_SIGNAL_STATUS + constants.signals[signal!];
  } catch (error) {
    const isMissing = (error as NodeJS.ErrnoException).code === "ENOENT";
    const remedy = process.platform === "win32" ? "; a script needs cmd /c before it" : "";
    const cause = isMissing ? `the program was not found${remedy}` : (error as Error).message;
    process.stderr.write(`moldau: cannot run ${program}: ${cause}\n`);
    return isMissing ? NOT_FOUND : NOT_EXECUTABLE;
  }
}
