// The content of `moldau balancer status`, read with the user's permissions.
import { type BalancerMove, obstacleText } from "@moldau/extensions";
import type { BalancerMoveRow } from "@moldau/console-api";
import type { UserContext } from "../access/user-context";
import { pageOf, type Readers } from "./page";
import { textsOf } from "./row-texts";

/** Only Apache Kafka lacks this call, and the console runs in a node of Moldau. */
const statusOf = ({ cache, admin }: UserContext) =>
  cache.get("balancer", async () => (await admin.describeBalancer())!);

export const balancerReads: Readers<"balancer" | "balancer-moves"> = {
  async balancer(_, ctx) {
    const status = await statusOf(ctx);
    const obstacles = status.obstacles.map((each) => ({
      goal: each.goal,
      text: obstacleText(each),
      needsOperator: each.needsOperator,
    }));
    return { mode: status.mode, brokers: status.brokers, obstacles };
  },

  async "balancer-moves"(input, ctx) {
    const { running, planned, advised, recent } = await statusOf(ctx);
    const row = (state: BalancerMoveRow["state"], move: BalancerMove): BalancerMoveRow => ({ state, ...move });
    const rows = [
      ...running.map((move) => row("running", move)),
      ...planned.map((move) => row("next", move)),
      ...advised.map((move) => row("advised", move)),
      ...recent.map(({ outcome, ...move }) =>
        outcome === "finished"
          ? row(outcome, move)
          : row("cancelled", { ...move, reason: `${move.reason}; ${outcome}` }),
      ),
    ];
    return pageOf(input, rows, textsOf["balancer-moves"]);
  },
};
