import type { ApplyFlags, ExportFlags } from "@moldau/apply";
import type { Command } from "commander";
import { collect, examples, type Session } from "@moldau/admin-kit";

const withServices = (command: Command): Command =>
  command
    .option(
      "--registry <url>",
      "the schema registry; env MOLDAU_SCHEMA_REGISTRY, else the profile's schema.registry.url",
    )
    .option("--sql-server <url>", "the SQL server; env MOLDAU_SQL_SERVER, else the profile's ksql.server.url")
    .option("--connect <url>", "a Connect worker; env MOLDAU_CONNECT, else the profile's connect.url")
    .option("--trust-services", "send the cluster's credentials to the URLs of these flags, whatever their hosts");

const withFiles = (command: Command): Command =>
  withServices(
    command
      .requiredOption(
        "-f, --file <path...>",
        "YAML, JSON and SQL files, or folders with them; - is standard input",
        collect,
      )
      .option("--owner <name>", "who the resources belong to; use one name for each set of files (default: default)")
      .option(
        "--prune",
        "include the deletion of this owner's resources that the files no longer declare; needs --owner",
      )
      .option(
        "--exact",
        "include the removal of settings and permissions that were added to declared resources by hand",
      )
      .option("--secrets <dir>", "folder with a file NAME/KEY for each secret; generated passwords are saved there")
      .option("--cluster-id <id>", "fail unless the cluster has this id")
      .option("--dev", "limit replicas to the number of brokers, and skip ACLs if there is no authorizer"),
  );

/** `moldau apply`, `diff` and `export`. Their package is loaded only when one of them runs. */
export function applyCommands(program: Command, session: Session): void {
  withFiles(program.command("apply"))
    .description("bring topics, users, ACLs, schemas, connectors and more to the state that files declare")
    .option("-y, --yes", "do not ask for confirmation")
    .option("--dry-run", "show and validate the plan, and change nothing")
    .option("--keep-going", "if the cluster rejects a resource, apply those that do not depend on it")
    .option("--allow-data-loss", "allow changes that delete records, such as a shorter retention or a pruned topic")
    .option("--allow-key-remap", "allow more partitions, which sends keys to other partitions")
    .option("--take-over", "become the owner of declared resources that have another owner")
    .addHelpText(
      "after",
      examples([
        ["moldau apply -f kafka/", "shows the plan, and asks"],
        ["moldau apply -f kafka/ --owner shop --prune --yes", "in a deployment pipeline"],
      ]),
    )
    .action(async (flags: ApplyFlags) => (await import("@moldau/apply")).runApply(session, flags));
  withFiles(program.command("diff"))
    .description("show how the cluster differs from the files of moldau apply")
    .addHelpText("after", examples([["moldau diff -f kafka/", "exit status 0 if equal, 1 on drift, 2 on an error"]]))
    .action(async (flags: ApplyFlags) => (await import("@moldau/apply")).runDiff(session, flags));
  withServices(program.command("export"))
    .description("print the cluster's resources as a file for moldau apply")
    .argument(
      "[type...]",
      "tenants, policies, topics, queues, groups, users, quotas, acls, schemas, sql or connectors (default: all)",
    )
    .option("--owner <name>", "only the resources of this owner")
    .addHelpText(
      "after",
      examples([
        ["moldau export > cluster.yaml", "everything except passwords"],
        ["moldau export users acls > access.yaml", "some types"],
      ]),
    )
    .action(async (types: string[], flags: ExportFlags) =>
      (await import("@moldau/apply")).runExport(session, types, flags),
    );
}
