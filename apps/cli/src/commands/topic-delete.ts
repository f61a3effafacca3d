import { KafkaError } from "@moldau/base";
import { isServiceTopic } from "@moldau/extensions";
import type { Command } from "commander";
import { examples, hasCode, type Session } from "@moldau/admin-kit";
import { addPatternOptions, chooseNames, type PatternOptions } from "../by-pattern";
import { unknownTopic } from "../nearest";

interface Options extends PatternOptions {
  ifExists?: boolean;
}

export function topicDelete(parent: Command, session: Session): void {
  addPatternOptions(parent.command("delete"))
    .description("delete topics and all their records")
    .argument("<topic...>", "names")
    .option("--if-exists", "succeed if the topic does not exist")
    .addHelpText(
      "after",
      examples([
        ["moldau topic delete orders payments", "delete both topics"],
        ["moldau topic delete -r 'test-.*'", "all topics that match, except internal ones"],
      ]),
    )
    .action((topics: string[], options: Options) => run(session, topics, options));
}

async function run(session: Session, args: readonly string[], options: Options): Promise<void> {
  const topics = await chooseNames(session, { noun: "topic", args, options }, async () => {
    const all = await session.withAdmin((admin) => admin.listTopics());
    return all.filter(({ name, internal }) => !internal && !isServiceTopic(name)).map(({ name }) => name);
  });
  if (topics === undefined) return;
  const results: { name: string; deleted: boolean }[] = [];
  await session.withAdmin(async (admin) => {
    for (const name of topics) {
      try {
        await admin.deleteTopic(name);
        results.push({ name, deleted: true });
      } catch (error) {
        if (!hasCode(error, KafkaError.UNKNOWN_TOPIC_OR_PARTITION)) throw error;
        if (!options.ifExists && !options.regex) throw await unknownTopic(admin, name);
        results.push({ name, deleted: false });
      }
    }
  });
  await session.print({
    data: results,
    text: () =>
      results
        .map(({ name, deleted }) => (deleted ? `deleted topic ${name}` : `topic ${name} does not exist`))
        .join("\n"),
  });
}
