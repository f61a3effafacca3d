// `moldau group redrive` and `moldau topic redrive`. A redrive sends dead letters back to the topics from which they came, so
// that they are processed again.
import type { Admin } from "@moldau/client";
import { deadLetterTopicOf, redrive, RedriveError, type RedriveResult } from "@moldau/inspect";
import type { Command } from "commander";
import { CliError, collect, examples, plural, type Session, table, usageError, wholeNumber } from "@moldau/admin-kit";
import { withTopic } from "../nearest";

interface Options {
  to?: string;
  limit?: number;
  letter?: string[];
  id?: string[];
  maxRedrives: number;
  execute?: boolean;
}

export function groupRedrive(parent: Command, session: Session): void {
  const command = parent
    .command("redrive")
    .description("send the dead letters of a share group back; only counts them unless --execute is given")
    .argument("<group>", "id");
  withOptions(command)
    .addHelpText(
      "after",
      examples([
        ["moldau group redrive mailers", "count the failed jobs"],
        ["moldau group redrive mailers --limit 10 --execute", "try a fix on ten of them"],
        ["moldau group redrive mailers --execute", "send the others back"],
      ]),
    )
    .action((groupId: string, options: Options) =>
      run(session, options, async (admin) => ({ topic: await topicOfGroup(admin, groupId), groupId })),
    );
}

export function topicRedrive(parent: Command, session: Session): void {
  const command = parent
    .command("redrive")
    .description("send the records of a dead-letter topic back; only counts them unless --execute is given")
    .argument("<topic>", "dead letters of share groups, Connect, Streams, schema validation or moldau/client");
  withOptions(command)
    .addHelpText(
      "after",
      examples([
        ["moldau topic redrive orders.dead-letters", "show to which topics the records would go"],
        ["moldau topic redrive orders.dead-letters --execute", "send back what earlier runs have not sent"],
        ["moldau topic redrive orders.dead-letters --letter 0:17 --execute", "send back one record"],
      ]),
    )
    .action((topic: string, options: Options) => run(session, options, async () => ({ topic })));
}

function withOptions(command: Command): Command {
  return command
    .option("--to <topic>", "send the records to this topic instead of their own")
    .option("--limit <n>", "send at most this many records", wholeNumber("--limit", 1))
    .option("--letter <partition:offset>", "only this letter, even if it was sent or skipped; may be repeated", collect)
    .option("--id <id>", "only the failed job with this id, as with --letter; may be repeated", collect)
    .option("--max-redrives <n>", "skip records that were sent back this often", wholeNumber("--max-redrives", 1), 3)
    .option("--execute", "send the records");
}

async function topicOfGroup(admin: Admin, groupId: string): Promise<string> {
  const topic = await deadLetterTopicOf(admin, groupId);
  if (topic !== undefined) return topic;
  throw new CliError(
    `group ${groupId} has no dead-letter topic (errors.deadletterqueue.topic.name); see moldau group list, or use moldau topic redrive`,
  );
}

function parseLetter(text: string): { partition: number; offset: number } {
  const match = /^(\d{1,9}):(\d{1,15})$/.exec(text);
  if (match === null) throw usageError(`--letter ${text} is not PARTITION:OFFSET`);
  return { partition: Number(match[1]), offset: Number(match[2]) };
}

async function run(
  session: Session,
  { to, limit, letter, id: jobIds, maxRedrives: redrivesMax, execute = false }: Options,
  sourceOf: (admin: Admin) => Promise<{ topic: string; groupId?: string }>,
): Promise<void> {
  const only = letter?.map(parseLetter);
  const signal = session.terminal.interrupted();
  const result = await session.withAdmin(async (admin) => {
    const source = await sourceOf(admin);
    const clients = await session.connect();
    const clientOptions = await session.clientOptions();
    const producer = clients.createProducer(clientOptions);
    const compressing = clients.createProducer({ ...clientOptions, compression: "gzip" });
    const options = { ...source, to, limit, only, jobIds, redrivesMax, dryRun: !execute, signal };
    try {
      return await withTopic(admin, source.topic, () => redrive({ admin, producer, compressing }, options));
    } catch (error) {
      throw error instanceof RedriveError ? new CliError(error.message) : error;
    } finally {
      await Promise.all([producer.close(), compressing.close()]);
    }
  });
  if (execute && result.skipped > 0) session.exitCode = 1;
  await session.print({ data: { executed: execute, ...result }, text: () => textOf(result, execute) });
}

async function textOf(result: RedriveResult, isExecuted: boolean): Promise<string> {
  const { sent, sentByTopic, skipped, skippedLetters, isComplete, unreadableTopics = [] } = result;
  if (sent + skipped === 0 && isComplete) return "no dead letters to send back";
  const parts: string[] = [];
  if (sent > 0) {
    const rows = sentByTopic.map(({ topic, records }) => [topic, records]);
    parts.push(await table(["TOPIC", "RECORDS"], rows));
  }
  if (skipped > 0) {
    const rows = skippedLetters.map(({ partition, offset, reason }) => [`${partition}:${offset}`, reason]);
    parts.push(await table(["SKIPPED", "BECAUSE"], rows));
  }
  const clauses = [
    `${isExecuted ? "sent" : "would send"} ${plural(sent, "record")} back`,
    ...(skipped > 0 ? [`${plural(skipped, "dead letter")} skipped`] : []),
    ...unreadableTopics.map((name) => `without Read on ${name}, records of an interrupted run may be repeated`),
    ...(isComplete ? [] : ["more dead letters are left"]),
    ...(isExecuted || sent === 0 ? [] : ["add --execute to send"]),
  ];
  return [...parts, clauses.join("; ")].join("\n\n");
}
