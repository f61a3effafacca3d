import type { RequestFault, TestCluster } from "../api";
import { invalidArgument } from "../check-arguments";
import type { ClusterControl } from "../control";
import { faultOf } from "../faults/request-faults";
import { requestJson, StatusError } from "../request-json";
import { testClusterOf } from "../test-cluster";
import { SHARED_VARIABLE, type SharedAddress } from "./shared-address";

/** Returns the cluster that `globalSetup` has started. Its `stop()` leaves the cluster running for other test files. */
export function connectCluster(): TestCluster {
  const address = process.env[SHARED_VARIABLE];
  if (address === undefined) {
    throw new Error(
      "no shared cluster is running; " +
        "export globalSetup() from the file that the test runner's globalSetup option names, or call startCluster()",
    );
  }
  return connectTo(JSON.parse(address) as SharedAddress);
}

/** Only the control goes through the HTTP API. The other methods run in the test's process, whose consumers `waitForGroup` notifies. */
export function connectTo({ url, authorization, facts }: SharedAddress): TestCluster {
  const call = <Result = void>(operation: keyof ClusterControl | "faultClear", fields: object = {}): Promise<Result> =>
    requestJson<Result>(`${url}/${operation}`, { method: "POST", authorization, body: asJson(fields) }).catch(
      asThrownLocally,
    );
  const addFault = async (operation: "failRequests" | "delayRequests", fault: object): Promise<RequestFault> => {
    const faultId = await call<number>(operation, fault);
    return faultOf(facts, faultId, () => call("faultClear", { faultId }));
  };
  return testClusterOf(facts, {
    stopNode: (node) => call("stopNode", { node }),
    killNode: (node) => call("killNode", { node }),
    startNode: (node) => call("startNode", { node }),
    restartNode: (node) => call("restartNode", { node }),
    failRequests: (fault) => addFault("failRequests", fault),
    delayRequests: (fault) => addFault("delayRequests", fault),
    cutConnections: (filter) => call("cutConnections", filter),
    settled: (options) => call("settled", options),
    reset: () => call("reset"),
    advertiseExternally: (addresses) => call("advertiseExternally", { addresses }),
    metrics: () => call("metrics"),
    restart: () => call("restart"),
    stop: () => Promise.resolve(),
  });
}

/** The API takes durations as whole numbers, and an infinite count as text. */
function asJson(fields: object): object {
  const converted = Object.entries(fields).map(([name, value]: [string, unknown]) => {
    if (name.endsWith("Ms") && typeof value === "number")
      return [name, Math.min(Math.ceil(value), Number.MAX_SAFE_INTEGER)];
    return [name, value === Infinity ? "Infinity" : value];
  });
  return Object.fromEntries(converted) as object;
}

function asThrownLocally(error: unknown): never {
  if (!(error instanceof StatusError)) throw error;
  const { message } = JSON.parse(error.body) as { message: string };
  throw error.status === 400 ? invalidArgument(message) : new Error(message);
}
