import type { Command } from "commander";
import { collect, examples, parseDuration, type Session, table, wholeNumber } from "@moldau/admin-kit";

interface Options {
  state?: string[];
  producerId?: number;
  runningLongerThan?: string;
}

export function txnList(parent: Command, session: Session): void {
  parent
    .command("list")
    .description("list transactional ids and the states of their transactions")
    .option("--state <state>", "only this state, such as Ongoing or PrepareCommit; may be repeated", collect)
    .option("--producer-id <id>", "only this producer", wholeNumber("--producer-id", 0))
    .option("--running-longer-than <span>", "only transactions open for longer than 30s, 5m, …; needs Kafka 3.8")
    .addHelpText(
      "after",
      examples([
        ["moldau txn list", "all transactional ids"],
        ["moldau txn list --state Ongoing --running-longer-than 5m", "unusually long transactions"],
      ]),
    )
    .action((options: Options) => run(session, options));
}

async function run(session: Session, { state = [], producerId, runningLongerThan }: Options): Promise<void> {
  const filter = {
    states: state,
    producerIds: producerId === undefined ? [] : [producerId],
    ...(runningLongerThan === undefined
      ? {}
      : { runningLongerThanMs: parseDuration("--running-longer-than", runningLongerThan) }),
  };
  const transactions = await session.withAdmin((admin) => admin.listTransactions(filter));
  if (transactions.length === 0) await session.note("no matching transactions");
  await session.print({
    data: transactions,
    text: () =>
      table(
        ["TRANSACTIONAL ID", "STATE", "PRODUCER", "COORDINATOR"],
        transactions.map((each) => [each.transactionalId, each.state, each.producerId, each.coordinator]),
      ),
  });
}
