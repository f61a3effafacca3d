import { examples, type Session, wholeNumber } from "@moldau/admin-kit";
import { CLIENTS_LISTED_MAX } from "@moldau/extensions";
import type { Command } from "commander";
import { addClientOptions, type ClientOptions, listClients, queryOf } from "../clients/client-query";
import { clientTable, totalsLine } from "../clients/client-text";

type Options = ClientOptions & { limit?: number };

export function clientCommands(program: Command, session: Session): void {
  const client = program
    .command("client")
    .description("list the clients of a cluster, with their load")
    .addHelpText("after", examples([["moldau client list --sort errors", "the clients whose requests fail"]]));
  addClientOptions(client.command("list"))
    .description("list the clients with their groups, topics, and rates over the last five to ten seconds")
    .option(
      "--limit <n>",
      `only the first n clients; default and maximum: ${CLIENTS_LISTED_MAX}`,
      wholeNumber("--limit", 1),
    )
    .addHelpText(
      "after",
      examples([
        ["moldau client list", "all clients, by their bytes"],
        ["moldau client list --gateway 1 --sort requests --limit 5", "who loads this gateway"],
        ["moldau client list --topic orders --output json", "with all topics and groups of each client"],
      ]),
    )
    .action((options: Options) => run(session, options));
}

async function run(session: Session, options: Options): Promise<void> {
  const list = await session.withAdmin((admin) => listClients(admin, { ...queryOf(options), limit: options.limit }));
  await session.print({ data: list.clients, text: () => clientTable(list.clients) });
  await session.note(totalsLine(list));
  const isCut = options.limit === undefined && list.clients.length < list.total;
  const cut = isCut ? [`Only the first ${list.clients.length} of ${list.total} clients are listed. Use a filter.`] : [];
  for (const gap of [...list.gaps, ...cut]) await session.terminal.notes.write(`warning: ${gap}\n`);
}
