import { formatAddress } from "@moldau/base";
import type { Command } from "commander";
import { examples, fields, plural, type Session, table } from "@moldau/admin-kit";

export function clusterInfo(parent: Command, session: Session): void {
  parent
    .command("info")
    .description("show all nodes with their roles, the controller, the quorum and features")
    .addHelpText(
      "after",
      examples([["moldau cluster info --bootstrap kafka.example:9092", "works with any Kafka cluster"]]),
    )
    .action(() => run(session));
}

async function run(session: Session): Promise<void> {
  const info = await session.withAdmin(async (admin) => {
    const [{ quorum, ...cluster }, topics, features] = await Promise.all([
      admin.describeNodes(),
      admin.listTopics(),
      // Clusters before KRaft have no features.
      admin.features().catch(() => []),
    ]);
    return {
      ...cluster,
      topics: topics.length,
      partitions: topics.reduce((sum, topic) => sum + topic.partitions, 0),
      quorum: quorum ?? null,
      features,
    };
  });
  await session.print({
    data: info,
    text: async () => {
      const quorum = info.quorum;
      const head = fields([
        ["Cluster", info.clusterId],
        ["Controller", info.controllerId < 0 ? "none" : info.controllerId],
        ["Topics", `${info.topics} with ${plural(info.partitions, "partition")}`],
        ...(quorum
          ? ([
              [
                "Quorum",
                `leader ${quorum.leaderId}, epoch ${quorum.leaderEpoch}, committed to ${quorum.highWatermark}`,
              ],
              ["Voters", quorum.voters.map(({ id }) => id).join(", ")],
              ["Observers", quorum.observers.map(({ id }) => id).join(", ") || "none"],
            ] as const)
          : []),
        ...(info.features.length > 0
          ? ([["Features", info.features.map(({ name, level }) => `${name}=${level}`).join(", ")]] as const)
          : []),
      ]);
      // The HOST column is shown only on a terminal, because scripts read the state from the end of a line.
      const hasNames = session.terminal.output.isTerminal && info.nodes.some(({ name }) => name !== undefined);
      const nodes = await table(
        ["NODE", "ADDRESS", "RACK", "ROLES", "STATE", ...(hasNames ? ["HOST"] : [])],
        info.nodes.map((node) => [
          node.nodeId,
          node.port < 0 ? undefined : formatAddress(node.host, node.port),
          node.rack ?? undefined,
          node.roles.join(","),
          node.state,
          ...(hasNames ? [node.name] : []),
        ]),
      );
      return `${head}\n\n${nodes}`;
    },
  });
}
