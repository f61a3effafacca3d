import type { Command } from "commander";
import { examples, type Session, usageError } from "@moldau/admin-kit";
import { commandOf, kafkaTools } from "@moldau/kafka-tools";

/**
 * Kafka's tools under their own names. They have options of their own and are started before this program parses the command line
 * (run.ts); here they are declared for --help and completion, with one line for all of them.
 */
export function kafkaToolsCommand(program: Command, session: Session): void {
  const width = Math.max(...kafkaTools.map(({ name }) => name.length));
  const list = kafkaTools.map(({ name, purpose }) => `  ${name.padEnd(width)}  ${purpose}`).join("\n");
  program
    .command("kafka")
    .description("list Kafka's own tools: moldau kafka-topics, kafka-console-consumer, … with their flags and output")
    .helpOption("-h, --help", "show help")
    .addHelpText("after", `\nTools:\n${list}\n`)
    .addHelpText(
      "after",
      examples([["moldau kafka-topics --bootstrap-server localhost:9092 --list", "like kafka-topics.sh"]]),
    )
    .action(async () => {
      await session.terminal.output.write(`${list}\n`);
    });
  for (const tool of kafkaTools) {
    const command = commandOf(tool, {
      name: tool.name,
      terminal: session.terminal,
      given: [],
      choose: () => {
        throw usageError(`options come after the tool's name: moldau ${tool.name} --help`);
      },
    });
    program.addCommand(command.summary(tool.purpose), { hidden: true });
  }
}
