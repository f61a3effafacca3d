// `moldau balancer`. The balancer runs in the active controller, and moves replicas by itself, as far as its mode allows. Each
// move has a goal, such as `repair`. Advised moves are those that a higher mode would start.
import { CliError, examples, fields, plural, type Session, table } from "@moldau/admin-kit";
import { type BalancerMode, type BalancerMove, type BalancerStatus, obstacleText } from "@moldau/extensions";
import type { Admin } from "@moldau/client";
import { partitionName } from "@moldau/inspect";
import { Argument, type Command } from "commander";
import { bytes } from "../terminal/progress";

const MODES: Record<BalancerMode, string> = {
  off: "moves replicas only to decommission a broker or to add missing replicas",
  advise: "proposes moves, and starts them only to decommission a broker or to add missing replicas",
  repair: "replaces lost replicas, spreads replicas over racks and machines, and relieves full disks",
  full: "repairs, and evens out replicas and traffic",
};
const ROWS_MAX = 10;

export function balancerCommands(program: Command, session: Session): void {
  const parent = program
    .command("balancer")
    .description("show and control how the cluster repairs and balances itself")
    .addHelpText("after", examples([["moldau balancer status", "what moves, and why"]]));
  parent
    .command("status")
    .description("show the load of the brokers, the reason for each move, and the obstacles")
    .option("--all", `list more than ${ROWS_MAX} moves of each kind`)
    .addHelpText("after", examples([["moldau balancer status --all", "with all running, advised and recent moves"]]))
    .action(async ({ all }: { all?: boolean }) => {
      const status = await session.withAdmin(balancerStatusOf);
      await session.print({ data: status, text: () => statusText(status, all ? Infinity : ROWS_MAX) });
    });
  parent
    .command("mode")
    .description("show or set moldau.balancer.mode for the cluster, without a restart")
    .addArgument(new Argument("[mode]", "the new mode").choices(Object.keys(MODES)))
    .addHelpText("after", examples([["moldau balancer mode full", "repair and balance automatically"]]))
    .action((wanted: BalancerMode | undefined) =>
      session.withAdmin(async (admin) => {
        const { mode: present } = await balancerStatusOf(admin);
        if (wanted) await admin.alterConfigs({ type: "broker", name: "" }, { "moldau.balancer.mode": wanted });
        const mode = wanted ?? present;
        await session.print({ data: { mode }, text: () => `${mode}: ${MODES[mode]}` });
      }),
    );
}

export async function balancerStatusOf(admin: Admin): Promise<BalancerStatus> {
  const status = await admin.describeBalancer();
  if (status !== undefined) return status;
  throw new CliError("this cluster has no balancer, because it is Apache Kafka; use moldau rebalance");
}

async function statusText(status: BalancerStatus, rowsMax: number): Promise<string> {
  const { mode, brokers, running, planned, advised, obstacles, recent } = status;
  const moves = async <M extends BalancerMove>(
    title: string,
    list: readonly M[],
    column: string,
    cell: (move: M) => string,
  ) => {
    if (list.length === 0) return [];
    const rows = list
      .slice(0, rowsMax)
      .map((move) => [
        partitionName(move),
        move.goal,
        `${move.from.join()} -> ${move.to.join()}`,
        cell(move),
        move.reason,
      ]);
    const more = list.length > rowsMax ? `\nand ${list.length - rowsMax} more (--all lists them)` : "";
    return [`${await table([title, "GOAL", "REPLICAS", column, "REASON"], rows)}${more}`];
  };
  const size = (move: BalancerMove) => bytes(move.bytes);
  const needed = advised.every(({ goal }) => ["repair", "spread", "disk"].includes(goal)) ? "repair" : "full";
  const advice = `moldau balancer mode ${needed} would start with ${plural(advised.length, "move")}`;
  return [
    fields([
      ["Mode", `${mode} (${MODES[mode]})`],
      ["Moves", `${running.length} running`],
      ...(advised.length === 0 ? [] : [["Advice", advice] as const]),
      ...obstacles.map((each) => [each.needsOperator ? "Blocked" : "Waiting", obstacleText(each)] as const),
    ]),
    await table(
      ["BROKER", "RACK", "STATE", "REPLICAS", "LEADERS", "SIZE", "TRAFFIC", "DISK"],
      brokers.map((each) => [
        each.nodeId,
        each.rack ?? undefined,
        each.decommission === null ? each.state : `${each.state}, ${each.decommission}`,
        each.replicas,
        each.leaders,
        bytes(each.bytes),
        `${bytes(each.trafficBytesPerSecond)}/s`,
        each.diskUsage === null ? undefined : `${Math.round(100 * each.diskUsage)} %`,
      ]),
    ),
    ...(await moves("RUNNING", running, "COPIED", (move) => `${bytes(move.copiedBytes)} of ${size(move)}`)),
    ...(await moves("NEXT", planned, "TO COPY", size)),
    ...(await moves("ADVISED", advised, "TO COPY", size)),
    ...(await moves("RECENT", recent, "OUTCOME", ({ outcome }) => outcome)),
  ].join("\n\n");
}
