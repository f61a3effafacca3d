import type { RegistryClient, Schema, SchemaVersion } from "@moldau/serdes";
import type { Command } from "commander";
import {
  examples,
  isRegistryError,
  plural,
  registryOf,
  registryOption,
  type Session,
  table,
  usageError,
} from "@moldau/admin-kit";
import { diffSchemas } from "../schemas/schema-diff";
import { type FileOptions, readable, readSchemaFile, versionIn, withFileOptions } from "../schemas/schema-file";

interface Options extends FileOptions {
  registry?: string;
  version?: string;
  normalize?: boolean;
  permanent?: boolean;
  file?: string;
}

interface Call {
  session: Session;
  registry: RegistryClient;
  options: Options;
}

/** The most schemas that Confluent's registry lists in one response. */
const PAGE_SIZE = 1000;
/** The subject, or the version, was deleted before. */
const ALREADY_DELETED = [40404, 40406];

/** Adds the schema commands, which work for any registry with the interface of Confluent's. */
export function schemaCommands(parent: Command, session: Session): void {
  const command = (
    name: string,
    description: string,
    run: (call: Call, ...args: string[]) => Promise<void>,
  ): Command => {
    const subcommand = parent.command(name).description(description).addOption(registryOption());
    return subcommand.action(async () => {
      const options = subcommand.opts<Options>();
      const registry = await registryOf(session, options);
      await run({ session, registry, options }, ...subcommand.args).finally(() => registry.close());
    });
  };
  const withFile = (subcommand: Command) =>
    withFileOptions(subcommand)
      .argument("<subject>", "subject, usually TOPIC-value or TOPIC-key")
      .argument("<file>", "Avro, JSON Schema or Protobuf")
      .option("--normalize", "ignore differences of order and spelling");

  command("list", "list subjects with their latest versions, or the versions of one", list)
    .argument("[subject]", "subject")
    .addHelpText("after", examples([["moldau schema list", "all subjects"]]));
  command("show", "print a schema", show)
    .argument("<subject>", "subject")
    .option("--version <n>", "which one", "latest")
    .addHelpText("after", examples([["moldau schema show orders-value > order.avsc", "to edit it"]]));
  withFile(command("register", "add a version to a subject, which is created if necessary", register)).addHelpText(
    "after",
    examples([
      ["moldau schema register orders-value order.avsc", "for records of orders"],
      ["moldau schema register orders-value order.proto --reference customer.proto=customer", "with an import"],
    ]),
  );
  withFile(command("check", "check whether a schema could be registered; exit status 1 if not", check)).addHelpText(
    "after",
    examples([["moldau schema check orders-value order.avsc", "before a release"]]),
  );
  withFileOptions(command("diff", "show what changed, and which schema can read the other's records", diff))
    .argument("<subject>", "subject")
    .argument("[old]", "version or file")
    .argument("[new]", "version or file")
    .addHelpText(
      "after",
      examples([
        ["moldau schema diff orders-value", "the last two versions"],
        ["moldau schema diff orders-value 1 4", "these two"],
        ["moldau schema diff orders-value order.avsc", "the latest version and a file"],
      ]),
    );
  withFileOptions(command("types", "print a TypeScript module with the types of a schema, for moldau/serdes", types))
    .argument("[subject]", "subject")
    .option("--version <n>", "which one", "latest")
    .option("--file <file>", "a file instead of a subject")
    .addHelpText(
      "after",
      examples([
        ["moldau schema types orders-value > order.ts", "of the latest version"],
        ["moldau schema types --file order.proto > order.ts", "without a registry"],
      ]),
    );
  command("delete", "delete a subject, or one version; ids stay readable unless --permanent", remove)
    .argument("<subject>", "subject")
    .option("--version <n>", "delete only this version")
    .option("--permanent", "delete permanently: records with these schema ids can no longer be read")
    .addHelpText("after", examples([["moldau schema delete orders-value --version 3", "one version"]]));
}

async function list({ session, registry }: Call, only?: string): Promise<void> {
  const found: SchemaVersion[] = [];
  if (only !== undefined) {
    for (const version of await registry.versions(only)) found.push(await registry.version(only, version));
  } else {
    let page: SchemaVersion[];
    do {
      page = await registry.request("GET", `/schemas?latestOnly=true&offset=${found.length}&limit=${PAGE_SIZE}`);
      found.push(...page);
    } while (page.length === PAGE_SIZE);
  }
  if (found.length === 0) await session.note("no schemas yet; add one with moldau schema register SUBJECT FILE");
  const rows = found.map(({ subject, version, id, schemaType = "AVRO" }) => [subject, version, id, schemaType]);
  await session.print({ data: found, text: () => table(["SUBJECT", "VERSION", "ID", "TYPE"], rows) });
}

async function show({ session, registry, options }: Call, subject: string): Promise<void> {
  const found = await registry.version(subject, versionOf(options));
  for (const each of found.references ?? [])
    await session.note(`--reference ${each.name}=${each.subject}@${each.version}`);
  await session.print({ data: found, text: () => readable(found) });
}

async function register({ session, registry, options }: Call, subject: string, file: string): Promise<void> {
  const schema = await readSchemaFile(session.terminal, registry, file, options);
  const { id, version } = await registry.register(subject, schema, { normalize: options.normalize });
  await session.print({ data: { subject, version, id }, text: () => `${subject} version ${version}, id ${id}` });
}

async function check({ session, registry, options }: Call, subject: string, file: string): Promise<void> {
  const schema = await readSchemaFile(session.terminal, registry, file, options);
  const { isCompatible, messages } = await registry.check(subject, schema, { normalize: options.normalize });
  if (!isCompatible) session.exitCode = 1;
  const verdict = isCompatible
    ? `${subject} would accept the schema`
    : [`${subject} would reject the schema:`, ...messages].join("\n  ");
  await session.print({ data: { subject, compatible: isCompatible, messages }, text: () => verdict });
}

function diff({ session, registry, options }: Call, subject: string, ...sides: string[]): Promise<void> {
  return diffSchemas(session, registry, { ...options, subject, sides });
}

async function types({ session, registry, options }: Call, subject?: string): Promise<void> {
  if ((subject === undefined) === (options.file === undefined)) throw usageError("name either a subject or a --file");
  const found: Schema =
    subject === undefined
      ? await readSchemaFile(session.terminal, registry, options.file!, options)
      : await registry.version(subject, versionOf(options));
  const { typeScriptOf } = await import("@moldau/serdes");
  const schema = await registry.selfContained(found, subject);
  const module = [
    "// Written by moldau schema types.",
    typeScriptOf(await registry.withReferences(schema, subject)),
    `export const schema = ${JSON.stringify(schema, null, 2)};`,
  ].join("\n\n");
  await session.print({ data: { module }, text: () => module });
}

async function remove({ session, registry, options }: Call, subject: string): Promise<void> {
  const { permanent = false } = options;
  const wanted = versionOf(options);
  const version = wanted === "latest" || wanted === -1 ? (await registry.version(subject)).version : wanted;
  // A permanent delete requires a soft delete first, which may have happened already.
  let versions = await registry.delete(subject, { version }).catch((error: unknown) => {
    if (permanent && isRegistryError(error) && ALREADY_DELETED.includes(error.code)) return [];
    throw error;
  });
  if (permanent) versions = await registry.delete(subject, { version, permanent });
  await session.print({
    data: { subject, versions, permanent },
    text: () => `deleted ${plural(versions.length, "version")} of ${subject}`,
  });
}

function versionOf({ version }: Options): number | "latest" | undefined {
  if (version === undefined) return undefined;
  const found = versionIn(version);
  if (found === undefined) throw usageError(`--version ${version} is neither a number nor latest`);
  return found;
}
