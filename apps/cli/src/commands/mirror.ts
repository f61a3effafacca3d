// `moldau mirror`, and its simple subcommands. A mirror copies topics and groups from another cluster, its source, with the
// same offsets. Its topics reject local writes, until a cut-over forwards them to the source, or a promotion or failover makes
// this cluster their owner. A standby is a cluster that mirrors another one in order to take over if that fails.
import { CliError, examples, plural, printable, type Session } from "@moldau/admin-kit";
import type { MirrorRequest, MirrorStatus } from "@moldau/extensions";
import { isMirrored } from "@moldau/inspect";
import type { Command } from "commander";
import { confirm, describeMirror, requestMirror, withMirrorAdmin } from "../mirrors/requests";
import { namesText, nextStep, notesText } from "../mirrors/words";
import { mirrorCreate, mirrorUpdate } from "./mirror-create";
import { mirrorFailback } from "./mirror-failback";
import { mirrorList, mirrorStatus } from "./mirror-status";
import { mirrorFailover, mirrorPromote } from "./mirror-takeover";

export function mirrorCommands(program: Command, session: Session): void {
  const parent = program
    .command("mirror")
    .description("copy another Kafka or Moldau cluster with the same offsets, to move from it or as its standby")
    .addHelpText(
      "after",
      examples([
        ["moldau mirror create old --source kafka:9092", "start copying"],
        ["moldau mirror status old --wait", "until it has caught up"],
        ["moldau mirror cutover old", "then point the applications at this cluster"],
        ["moldau mirror promote old --yes", "this cluster takes the topics over"],
      ]),
    );
  for (const add of [
    mirrorCreate,
    mirrorList,
    mirrorStatus,
    mirrorUpdate,
    mirrorPauseAndResume,
    mirrorCutover,
    mirrorPromote,
    mirrorFailover,
    mirrorFailback,
    mirrorStandby,
    mirrorForgetStandby,
    mirrorResync,
    mirrorDelete,
  ])
    add(parent, session);
}

async function change(session: Session, request: MirrorRequest & { name: string }, result: string): Promise<void> {
  const mirror = await withMirrorAdmin(session, async (admin) => {
    if (request.action === "cancel-cutover") await warnAboutTopics(session, await describeMirror(admin, request.name));
    return requestMirror(admin, request);
  });
  await session.print({ data: mirror, text: () => `${result}\nNext: ${nextStep(mirror)}` });
}

/** Warns of topics that only this cluster has, because applications that return to the source will not find them there. */
async function warnAboutTopics({ terminal }: Session, { notes }: MirrorStatus): Promise<void> {
  const warnings = notes.filter(({ kind, level }) => kind === "topic" && level === "warning");
  if (warnings.length > 0) await terminal.notes.write(`${notesText(warnings)}\n`);
}

function mirrorPauseAndResume(parent: Command, session: Session): void {
  parent
    .command("pause")
    .description("stop copying until the mirror is resumed")
    .argument("<mirror>", "name")
    .addHelpText("after", examples([["moldau mirror pause old", "the source's retention continues meanwhile"]]))
    .action((name: string) => change(session, { action: "pause", name }, `paused mirror ${name}`));
  parent
    .command("resume")
    .description("continue a paused mirror, and retry its stopped partitions")
    .argument("<mirror>", "name")
    .addHelpText("after", examples([["moldau mirror resume old", "continue at the end of each local log"]]))
    .action((name: string) => change(session, { action: "resume", name }, `resumed mirror ${name}`));
}

function mirrorCutover(parent: Command, session: Session): void {
  parent
    .command("cutover")
    .description("accept writes to the mirrored topics and forward them to the source, so that applications can move")
    .argument("<mirror>", "name")
    .option("--cancel", "reject local writes again")
    .addHelpText(
      "after",
      examples([
        ["moldau mirror cutover old", "then change the bootstrap servers of one application after another"],
        ["moldau mirror cutover old --cancel", "after the applications have returned to the source"],
      ]),
    )
    .action((name: string, { cancel }: { cancel?: boolean }) =>
      cancel
        ? change(session, { action: "cancel-cutover", name }, `the topics of mirror ${name} reject local writes`)
        : change(session, { action: "cutover", name }, `mirror ${name} forwards local writes to the source`),
    );
}

function mirrorStandby(parent: Command, session: Session): void {
  parent
    .command("standby")
    .description("follow the source again after a practice failover; records that were written here are saved first")
    .argument("<mirror>", "name")
    .option("-y, --yes", "do not ask for confirmation")
    .addHelpText(
      "after",
      examples([["moldau mirror standby primary --yes", "end a rehearsal, or follow the source after its failback"]]),
    )
    .action(async (name: string, flags: { yes?: boolean }) => {
      await confirm(
        session,
        flags,
        "The topics become read-only, and records that the source lacks move to TOPIC.unmirrored-N. Continue?",
      );
      await change(session, { action: "standby", name }, `mirror ${name} follows its source again`);
    });
}

function mirrorForgetStandby(parent: Command, session: Session): void {
  parent
    .command("forget-standby")
    .description("let this cluster's connectors run although its standby is silent, or has taken them over")
    .argument("[mirror]", "the name of the mirror at the standby; default: all standbys")
    .option("-y, --yes", "do not ask for confirmation")
    .addHelpText("after", examples([["moldau mirror forget-standby primary --yes", "the standby no longer exists"]]))
    .action(async (name: string | undefined, flags: { yes?: boolean }) => {
      await confirm(session, flags, "If the standby runs the connectors too, both write to their targets. Continue?");
      const { standbys = [] } = await withMirrorAdmin(session, (admin) =>
        admin.mirror({ action: "forget-standby", name }),
      );
      const lines = standbys.map(({ clusterId, mirror }) => `forgot the standby ${clusterId} (mirror ${mirror})`);
      const none = `this cluster knows no standby${name === undefined ? "" : ` with the mirror ${name}`}`;
      await session.print({ data: standbys, text: () => lines.map(printable).join("\n") || printable(none) });
    });
}

function mirrorResync(parent: Command, session: Session): void {
  parent
    .command("resync")
    .description("delete the local copy of a topic, and copy it again")
    .argument("<mirror>", "name")
    .argument("<topic>", "a topic of the mirror")
    .option("-y, --yes", "do not ask for confirmation")
    .addHelpText("after", examples([["moldau mirror resync old orders --yes", "after the source has recreated it"]]))
    .action(async (name: string, topic: string, flags: { yes?: boolean }) => {
      await confirm(session, flags, `Records of ${topic} that the source no longer has will be lost. Copy it again?`);
      await change(session, { action: "resync", name, topic }, `mirror ${name} copies topic ${topic} again`);
    });
}

function mirrorDelete(parent: Command, session: Session): void {
  parent
    .command("delete")
    .description("delete a mirror and its credentials; topics that this cluster has taken over stay")
    .argument("<mirror>", "name")
    .option("--delete-topics", "also delete the topics that are still mirrored")
    .option("-y, --yes", "do not ask for confirmation")
    .addHelpText(
      "after",
      examples([
        ["moldau mirror delete old --yes", "after a promotion or failover"],
        ["moldau mirror delete trial --delete-topics --yes", "abandon a mirror; the source is not changed"],
      ]),
    )
    .action((name: string, flags: { deleteTopics?: boolean; yes?: boolean }) =>
      withMirrorAdmin(session, async (admin) => {
        const topics = (await describeMirror(admin, name)).topics.filter(isMirrored).map((topic) => topic.name);
        if (topics.length > 0 && !flags.deleteTopics) {
          throw new CliError(
            `mirror ${name} still copies ${namesText(topics)}; to keep the records, promote it or fail over first; otherwise add --delete-topics`,
          );
        }
        const what = `mirror ${name}${topics.length > 0 ? ` and ${plural(topics.length, "topic")}` : ""}`;
        await confirm(session, flags, `Delete ${what}?`);
        await admin.mirror({ action: "delete", name, deletesTopics: flags.deleteTopics ?? false });
        await session.print({ data: { name, deletedTopics: topics }, text: () => `deleted ${what}` });
      }),
    );
}
