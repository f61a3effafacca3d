// `moldau broker decommission`. The controller drains the broker: it moves all replicas away, and unregisters the broker once
// it has stopped. The command starts that and follows it. Siblings are the further nodes of the same `moldau server
// --processes`, which are drained with it.
import { CliError, examples, plural, type Session, wholeNumber } from "@moldau/admin-kit";
import { type BalancerStatus, obstacleText } from "@moldau/extensions";
import type { Admin } from "@moldau/client";
import { type Command, Option } from "commander";
import { bytes } from "../terminal/progress";
import { balancerStatusOf } from "./balancer";

interface Options {
  cancel?: boolean;
  dryRun?: boolean;
  wait: boolean;
}

const POLL_MS = 1_000;
/** The interval between two lines of progress. */
const REPORT_MS = 5_000;

export function brokerCommands(program: Command, session: Session): void {
  program
    .command("broker")
    .description("decommission brokers")
    .addHelpText("after", examples([["moldau broker decommission 4", "empty broker 4, so that it can be removed"]]))
    .command("decommission")
    .description("have the controller move all replicas off a broker, and unregister it after it has stopped")
    .argument(
      "<id>",
      "the broker, which may be running or lost; the first node of --processes includes the others",
      wholeNumber("broker id", 0),
    )
    .option("--dry-run", "check whether the other brokers can take the replicas, change nothing")
    .option("--no-wait", "return when the drain has begun")
    .addOption(new Option("--cancel", "stop the drain, and let the broker get replicas again").conflicts("dryRun"))
    .addHelpText(
      "after",
      examples([
        ["moldau broker decommission 4", "start the drain, or follow the one that is running"],
        ["moldau broker decommission 4 --cancel", "keep the broker"],
      ]),
    )
    .action((brokerId: number, options: Options) =>
      session.withAdmin((admin) => run(session, admin, brokerId, options)),
    );
}

async function run(session: Session, admin: Admin, brokerId: number, options: Options): Promise<void> {
  const { notes } = session.terminal;
  const action = actionOf(options);
  const result = await admin.decommissionBroker(brokerId, { action });
  const { siblings = [] } = result;
  const subject = `broker ${brokerId}${siblings.length > 0 ? ` (with ${siblings.join(", ")})` : ""}`;
  const print = (state: string, text: string) =>
    session.print({ data: { brokerId, state, ...result }, text: () => text });
  if (action === "cancel") {
    return print("cancelled", `${subject} accepts replicas again; those that have moved stay where they are`);
  }
  const { quorum } = await admin.describeNodes();
  if (quorum?.voters.some(({ id }) => id === brokerId)) {
    result.warnings.push(`node ${brokerId} is also a controller; remove it from the quorum before you remove the node`);
  }
  for (const warning of result.warnings) await notes.write(`warning: ${warning}\n`);
  const load = `${plural(result.replicas, "replica")} (${bytes(result.bytes)})`;
  if (action === "check") return print("feasible", `${subject} can hand over its ${load}; nothing was changed`);
  const started = `${subject} gets no new replicas, and is handing over ${load}`;
  if (!options.wait) return print("draining", `${started}; moldau balancer status shows the progress`);
  await notes.write(`${started}\n`);
  const state = await follow(session, admin, [brokerId, ...siblings]);
  if (state === "draining") session.exitCode = 130;
  const endings = {
    draining: `the drain continues in the cluster; moldau broker decommission ${brokerId} --cancel stops it`,
    drained: `${subject} is empty; stop it, and the controller will unregister it`,
    removed: `${subject} is empty and unregistered`,
  };
  await print(state, endings[state]);
}

/** Prints the progress until the brokers are drained or removed. Returns `draining` if the user has interrupted the wait. */
async function follow(
  { terminal }: Session,
  admin: Admin,
  brokerIds: readonly number[],
): Promise<"draining" | "drained" | "removed"> {
  const interrupted = terminal.interrupted();
  let reported = [] as string[];
  let reportedMs = -Infinity;
  while (!interrupted.aborted) {
    const status = await balancerStatusOf(admin);
    const brokers = status.brokers.filter(({ nodeId }) => brokerIds.includes(nodeId));
    if (brokers.length === 0) return "removed";
    const kept = brokers.find(({ decommission }) => decommission === null);
    if (kept) throw new CliError(`the decommission of broker ${kept.nodeId} was cancelled`);
    const areEmpty = brokers.every(({ decommission }) => decommission === "drained");
    if (areEmpty && brokers.some(({ state }) => state === "up" || state === "starting")) return "drained";
    if (terminal.nowMs() - reportedMs >= REPORT_MS) {
      const lines = progressOf(status, brokers);
      for (const line of lines) if (!reported.includes(line)) await terminal.notes.write(`${line}\n`);
      [reported, reportedMs] = [lines, terminal.nowMs()];
    }
    await terminal.sleep(POLL_MS, interrupted);
  }
  return "draining";
}

function progressOf({ running, obstacles }: BalancerStatus, brokers: BalancerStatus["brokers"]): string[] {
  const moves = running.filter(({ from, to }) =>
    brokers.some(({ nodeId }) => from.includes(nodeId) && !to.includes(nodeId)),
  );
  const total = (key: "bytes" | "replicas") => brokers.reduce((sum, broker) => sum + broker[key], 0);
  const leftBytes = Math.max(0, total("bytes") - moves.reduce((sum, { copiedBytes }) => sum + copiedBytes, 0));
  return [
    `${plural(total("replicas"), "replica")} left, ${moves.length} moving, ${bytes(leftBytes)} to copy`,
    ...obstacles
      .filter(({ goal }) => goal === "drain" || goal === "repair")
      .map((each) => `${each.needsOperator ? "blocked" : "waiting"}: ${obstacleText(each)}`),
  ];
}

function actionOf({ cancel, dryRun }: Options): "cancel" | "check" | "start" {
  if (cancel) return "cancel";
  return dryRun ? "check" : "start";
}
