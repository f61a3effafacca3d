// The result of `moldau cluster health`, checked with the user's permissions.
import { KafkaClientError } from "@moldau/client";
import { type Health, withPeriod } from "@moldau/console-api";
import { checksOfSilentCluster, examineHealth } from "@moldau/inspect";
import type { UserContext } from "../access/user-context";
import type { Readers } from "./page";

export const healthReads: Readers<"health"> = {
  health: (_, ctx) =>
    ctx.cache
      .get("health", () => healthOf(ctx))
      .catch(async (error: unknown) => {
        if (!(error instanceof KafkaClientError && error.retriable)) throw error;
        const checks = checksOfSilentCluster(await ctx.missingRoles());
        const causes = checks.flatMap(({ status, summary }) => (status === "unhealthy" ? summary : []));
        const sentence = "The cluster does not respond to clients.";
        return { status: "unhealthy", sentence, others: [...causes, error.message], checks };
      }),
};

async function healthOf({ admin }: UserContext): Promise<Health> {
  const { status, problems, warnings, checks, nodes, partitions } = await examineHealth(admin);
  const [worst, ...rest] = problems;
  const others = [...rest, ...warnings];
  if (worst !== undefined)
    return { status, sentence: withPeriod(worst[0]!.toUpperCase() + worst.slice(1)), others, checks };
  let inSync = `all ${partitions.toLocaleString("en")} partitions are in sync`;
  if (partitions === 0) inSync = "there are no topics to show";
  else if (partitions === 1) inSync = "the one partition is in sync";
  const up = nodes.length === 1 ? "1 node is" : `${nodes.length} nodes are`;
  return { status, sentence: `${up} up, and ${inSync}.`, others, checks };
}
