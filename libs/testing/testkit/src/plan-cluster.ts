import { entriesOf, fakeTimersProblem } from "@moldau/base";
import {
  certifyLocalNodes,
  chooseFreePorts,
  formatControllers,
  type ClusterShape,
  type NodePlan,
  planTopology,
} from "@moldau/host";
import type { TestClusterOptions } from "./api";
import { warnOfUnknownOptions } from "./check-arguments";
import { checkExternalListener, withExternalListener } from "./external-listener";
import type { Security } from "./security";

const MODES = ["embedded", "child", "split"];
const NEED_A_CLIENT = ["offsetsTopic", "registry", "rest", "sql", "connect"] as const;

/** Rejects options that contradict each other, before anything is created. */
export function checkOptions(options: TestClusterOptions): void {
  const { mode = "embedded", clientListener } = options;
  warnOfUnknownOptions(options);
  const problem = fakeTimersProblem(setTimeout);
  if (problem !== undefined) throw new Error(problem);
  if (!MODES.includes(mode)) throw new Error(`the mode ${mode} is unknown; choose one of ${MODES.join(", ")}`);
  if (mode !== "embedded" && options.telemetry !== undefined) {
    throw new Error(`the option telemetry cannot be passed to another process; omit it, or the mode ${mode}`);
  }
  if (clientListener !== undefined && (options.tls || options.sasl)) {
    throw new Error("the options tls and sasl choose the listener; omit them, or clientListener");
  }
  checkExternalListener(options);
  const needsClient = NEED_A_CLIENT.find((name) => options[name]);
  if (needsClient !== undefined && clientProblemOf(options) !== undefined) {
    throw new Error(
      `the option ${needsClient} needs a plaintext listener, but clientListener is ${clientListener}; ` +
        "omit one of the two options, or use the options tls and sasl instead of clientListener",
    );
  }
}

export function clientProblemOf({ clientListener = "" }: TestClusterOptions): string | undefined {
  if (!/^(SSL|SASL_)/i.test(clientListener)) return undefined;
  return `the testkit has no credentials for the listener ${clientListener}; use the options tls and sasl instead`;
}

export async function planNodes(
  options: TestClusterOptions,
  dataDir: string,
  security: Security,
): Promise<readonly NodePlan[]> {
  const shape = await chooseFreePorts<ClusterShape>({
    split: options.mode === "split",
    controllers: options.controllers ?? 1,
    brokers: options.brokers ?? 1,
    coordinators: options.coordinators ?? 1,
    gateways: options.gateways ?? 1,
    advertise: options.advertise ?? "self",
    racks: options.racks,
    clientListener: security.listener ?? options.clientListener,
    dataDir,
    port: 0,
    overrides: new Map([
      ["offsets.topic.num.partitions", "4"],
      ["group.initial.rebalance.delay.ms", "0"],
      ["moldau.durability", "buffer"],
      ...security.settings,
      ...entriesOf(options.config ?? {}).map(([key, value]): [string, string] => [key, textOf(value)]),
    ]),
  });
  const plans = withExternalListener(planTopology(shape), options);
  formatControllers(plans);
  if (shape.split) await certifyLocalNodes(plans, dataDir);
  return plans;
}

/** Tests in JavaScript also pass numbers and booleans. */
function textOf(value: string | number | boolean): string {
  return typeof value === "number" || typeof value === "boolean" ? String(value) : value;
}
