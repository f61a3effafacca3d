import { CliError, examples, hasCode, type Session } from "@moldau/admin-kit";
import { KafkaError } from "@moldau/base";
import type { Command } from "commander";

export function topicUndelete(parent: Command, session: Session): void {
  parent
    .command("undelete")
    .description(
      "bring back a deleted topic from tiered storage, within moldau.remote.storage.deleted.topic.retention.ms",
    )
    .argument("<topic>", "name")
    .option("--id <topic-id>", "which one, if several deleted topics had this name")
    .addHelpText("after", examples([["moldau topic undelete orders", "with its records, offsets and settings"]]))
    .action((name: string, { id }: { id?: string }) => run(session, name, id));
}

async function run(session: Session, name: string, id: string | undefined): Promise<void> {
  try {
    await session.withAdmin((admin) => admin.createTopic({ name, configs: { "moldau.undelete": id ?? "true" } }));
  } catch (error) {
    if (hasCode(error, KafkaError.INVALID_CONFIG))
      throw new CliError("this cluster cannot undelete topics, because it is Apache Kafka");
    if (!hasCode(error, KafkaError.TOPIC_ALREADY_EXISTS)) throw error;
    throw new CliError(
      `a topic named ${name} exists; if a client has created it again, stop that client and delete the new topic first`,
    );
  }
  await session.print({
    data: { name, undeleted: true },
    text: () => `undeleted topic ${name}; its group offsets were deleted with it, see moldau group reset-offsets`,
  });
}
