import { KafkaError } from "@moldau/base";
import type { Command } from "commander";
import { examples, hasCode, printable, type Session } from "@moldau/admin-kit";
import { addPatternOptions, chooseNames, type PatternOptions } from "../by-pattern";
import { unknownGroup } from "../nearest";

export function groupDelete(parent: Command, session: Session): void {
  addPatternOptions(parent.command("delete"))
    .description("delete groups without members, and their offsets")
    .argument("<group...>", "ids")
    .addHelpText(
      "after",
      examples([
        ["moldau group delete billing", "its next member starts without committed offsets"],
        ["moldau group delete -r 'test-.*'", "all groups that match"],
      ]),
    )
    .action((groups: string[], options: PatternOptions) => run(session, groups, options));
}

async function run(session: Session, args: readonly string[], options: PatternOptions): Promise<void> {
  const ids = await chooseNames(session, { noun: "group", args, options }, async () =>
    (await session.withAdmin((admin) => admin.listGroups())).map(({ groupId }) => groupId),
  );
  if (ids === undefined) return;
  await session.withAdmin(async (admin) => {
    for (const id of ids) {
      try {
        await admin.deleteGroup(id);
      } catch (error) {
        throw hasCode(error, KafkaError.GROUP_ID_NOT_FOUND) ? await unknownGroup(admin, id) : error;
      }
    }
  });
  await session.print({
    data: ids.map((groupId) => ({ groupId, deleted: true })),
    text: () => ids.map((id) => `deleted group ${printable(id)}`).join("\n"),
  });
}
