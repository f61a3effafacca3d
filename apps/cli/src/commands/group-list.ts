import type { Command } from "commander";
import { collect, examples, type Session, table } from "@moldau/admin-kit";

interface Options {
  state?: string[];
  type?: string[];
}

export function groupList(parent: Command, session: Session): void {
  parent
    .command("list")
    .description("list consumer, share and streams groups")
    .option("--state <state>", "only groups in this state, such as Stable or Empty; may be repeated", collect)
    .option("--type <type>", "only classic, consumer (KIP-848), share or streams groups; may be repeated", collect)
    .addHelpText(
      "after",
      examples([
        ["moldau group list", "all groups with their states and coordinators"],
        ["moldau group list --state Empty", "groups without members"],
      ]),
    )
    .action((options: Options) => run(session, options));
}

async function run(session: Session, options: Options): Promise<void> {
  const filter = { states: options.state ?? [], types: options.type ?? [] };
  const groups = (await session.withAdmin((admin) => admin.listGroups(filter)))
    .map(({ groupId, state, type, protocolType, coordinator }) => ({ groupId, state, type, protocolType, coordinator }))
    .sort((a, b) => (a.groupId < b.groupId ? -1 : 1));
  const filtered = filter.states.length > 0 || filter.types.length > 0;
  if (groups.length === 0) {
    await session.note(filtered ? "no matching groups" : "no groups yet; moldau consume TOPIC -g GROUP creates one");
  }
  await session.print({
    data: groups,
    text: () =>
      table(
        ["GROUP", "STATE", "TYPE", "PROTOCOL", "COORDINATOR"],
        groups.map((group) => [
          group.groupId,
          group.state || undefined,
          group.type || undefined,
          group.protocolType || undefined,
          group.coordinator,
        ]),
      ),
  });
}
