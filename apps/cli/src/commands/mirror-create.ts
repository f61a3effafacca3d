// `moldau mirror create` and `update`. A mirror copies topics and groups from another cluster, its source, with the same
// offsets.
import { CliError, examples, fields, plural, type Session, usageError, table } from "@moldau/admin-kit";
import type { MirrorPreview, NewMirror } from "@moldau/extensions";
import { type Command, Option } from "commander";
import { type MirrorFlags, optionsOf, sourceOf, withMirrorOptions } from "../mirrors/mirror-options";
import { describeMirror, requestMirror, withMirrorAdmin } from "../mirrors/requests";
import { namesText, nextStep, notesText, paragraphs } from "../mirrors/words";
import { bytes } from "../terminal/progress";

interface CreateFlags extends MirrorFlags {
  failback?: boolean;
  standby?: boolean;
  dryRun?: boolean;
}

export function mirrorCreate(parent: Command, session: Session): void {
  withMirrorOptions(parent.command("create"))
    .description("start copying a cluster; by default all groups, ACLs, schemas, and topics that do not begin with _")
    .argument("<name>", "a name for the mirror")
    .addOption(
      new Option(
        "--standby",
        "also copy connectors and queries, and continue when the source deletes a topic",
      ).conflicts("topic"),
    )
    .option("--failback", "follow a Moldau cluster that has taken its topics over from this one")
    .option("--dry-run", "only show what would be copied, what cannot be, and which permissions are missing")
    .addHelpText(
      "after",
      examples([
        ["moldau mirror create old --source kafka:9092 --dry-run", "check first"],
        ["moldau mirror create old --source kafka:9093 --source-config kafka.properties", "a secured source"],
        ["moldau mirror create primary --source primary:9092 --standby --primary-waits", "a whole Moldau cluster"],
        ["moldau mirror create shop --source kafka:9092 --topic 'shop.*' --rate 50MB", "some topics, at 50 MB/s"],
      ]),
    )
    .action((name: string, flags: CreateFlags) => create(session, name, flags));
}

async function create(session: Session, name: string, flags: CreateFlags): Promise<void> {
  const source = await sourceOf(session, flags);
  const wanted: NewMirror = {
    name,
    source,
    options: optionsOf(flags),
    isFailback: flags.failback ?? false,
    isStandby: flags.standby,
  };
  await withMirrorAdmin(session, async (admin) => {
    // The preview comes first, because a rejected creation cannot list all problems.
    const { preview } = await admin.mirror({ action: "preview", ...wanted });
    if (preview === undefined) throw new CliError(`the cluster returned no preview of mirror ${name}`);
    const problems = preview.notes.filter(({ level }) => level === "problem").length;
    const mirror = problems > 0 || flags.dryRun ? null : await requestMirror(admin, { action: "create", ...wanted });
    const ending = mirror
      ? `created mirror ${name}\nNext: ${nextStep(mirror)}`
      : problems === 0 && `mirror ${name} can be created; nothing was changed`;
    await session.print({
      data: { mirror, preview },
      text: async () => paragraphs(await previewText(source.bootstrap, preview), ending),
    });
    if (problems > 0) throw new CliError(`mirror ${name} cannot be created: ${plural(problems, "problem")} to solve`);
  });
}

async function previewText(bootstrap: string[], preview: MirrorPreview): Promise<string> {
  const { sourceClusterId, topics, groups, acls, notes } = preview;
  // The source has not responded, and the notes say why.
  if (sourceClusterId === "") return notesText(notes);
  const sum = (key: "partitions" | "records" | "bytes") => topics.reduce((total, each) => total + (each[key] ?? 0), 0);
  const totals = [plural(sum("partitions"), "partition"), plural(sum("records"), "record")];
  if (topics.every((topic) => topic.bytes !== null)) totals.push(bytes(sum("bytes")));
  const rows = topics.map((each) => [
    each.name,
    each.partitions,
    each.records,
    each.bytes === null ? undefined : bytes(each.bytes),
  ]);
  return paragraphs(
    fields([
      ["Source", `${bootstrap.join()} (cluster ${sourceClusterId})`],
      ["Topics", topics.length === 0 ? 0 : `${topics.length} (${totals.join(", ")})`],
      ["Groups", groups.length === 0 ? 0 : `${groups.length} (${namesText(groups)})`],
      ["ACLs", acls],
    ]),
    rows.length > 0 && (await table(["TOPIC", "PARTITIONS", "RECORDS", "SIZE"], rows)),
    notesText(notes),
  );
}

export function mirrorUpdate(parent: Command, session: Session): void {
  withMirrorOptions(parent.command("update"))
    .description(
      "change what a mirror copies, its rate, or its connection; each list that is given replaces the old one",
    )
    .argument("<mirror>", "name")
    .addHelpText(
      "after",
      examples([
        ["moldau mirror update old --rate unlimited", "remove the rate limit"],
        ["moldau mirror update old --source-config kafka.properties", "new credentials or certificates"],
        ["moldau mirror update old --source new:9093 --source-config kafka.properties", "a new address needs both"],
        ["moldau mirror update old --exclude-topic ''", "exclude no topic"],
      ]),
    )
    .action((name: string, flags: MirrorFlags) => update(session, name, flags));
}

async function update(session: Session, name: string, flags: MirrorFlags): Promise<void> {
  const options = optionsOf(flags);
  const hasSource = flags.source !== undefined || flags.sourceConfig !== undefined;
  if (!hasSource && Object.keys(options).length === 0) {
    throw usageError("no option says what to change (see moldau mirror update --help)");
  }
  const mirror = await withMirrorAdmin(session, async (admin) => {
    const source = hasSource
      ? await sourceOf(session, flags, (await describeMirror(admin, name)).bootstrap)
      : undefined;
    return requestMirror(admin, { action: "update", name, source, options });
  });
  await session.print({ data: mirror, text: () => `updated mirror ${name}` });
}
