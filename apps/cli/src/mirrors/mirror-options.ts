// The options that `mirror create` and `mirror update` share.
import { collect, parseBootstrap, readMirrorSource, type Session, usageError } from "@moldau/admin-kit";
import type { MirrorOptions, MirrorSource } from "@moldau/extensions";
import { byteRate } from "../byte-rates";
import { type Command, Option } from "commander";

export interface MirrorFlags {
  source?: string;
  sourceConfig?: string;
  topic?: string[];
  excludeTopic?: string[];
  group?: string[];
  excludeGroup?: string[];
  groups?: boolean;
  acls?: boolean;
  schemas?: boolean;
  schemaTopic?: string;
  deletedTopics?: MirrorOptions["deletedTopics"];
  primaryWaits?: boolean;
  /** Infinity removes the limit. */
  rate?: number;
}

export function withMirrorOptions(command: Command): Command {
  return command
    .option("--source <host:port,...>", "bootstrap servers of the source, as this cluster's gateways reach them")
    .option("--source-config <file>", "client.properties for the source; the cluster stores its TLS and SASL settings")
    .option("--topic <pattern>", "copy these topics; * is a wildcard; may be repeated", collect)
    .option("--exclude-topic <pattern>", "do not copy these topics; may be repeated", collect)
    .option("--group <pattern>", "copy the offsets of these groups; may be repeated", collect)
    .option("--exclude-group <pattern>", "do not copy the offsets of these groups; may be repeated", collect)
    .addOption(new Option("--no-groups", "copy no offsets of groups").conflicts("group"))
    .option("--acls", "copy ACLs, which a new mirror does by default")
    .option("--no-acls", "copy no ACLs")
    .option("--schema-topic <name>", "the topic of the source's schema registry; for a new mirror, _schemas by default")
    .addOption(new Option("--no-schemas", "copy no schemas").conflicts("schemaTopic"))
    .addOption(
      new Option("--deleted-topics <action>", "what becomes of the copy of a topic that the source deletes").choices([
        "stop",
        "keep",
        "delete",
      ]),
    )
    .option(
      "--primary-waits",
      "the source starts its connectors only if this cluster confirms that it has not taken over",
    )
    .option(
      "--no-primary-waits",
      "the source starts its connectors after 20 seconds without a report from this cluster (default)",
    )
    .option(
      "--rate <size>",
      "bytes per second for the whole mirror, such as 50MB or 1GiB, or unlimited",
      byteRate("--rate"),
    );
}

/**
 * Returns only the options that the command line sets, so that the cluster's defaults or the mirror's present values apply to the
 * rest.
 */
export function optionsOf(flags: MirrorFlags): Partial<MirrorOptions> {
  // An empty pattern is the only way to give an empty list.
  const patterns = (list: string[] | undefined) => list?.filter((pattern) => pattern !== "");
  const options = {
    topics: patterns(flags.topic),
    excludedTopics: patterns(flags.excludeTopic),
    groups: flags.groups === false ? [] : patterns(flags.group),
    excludedGroups: patterns(flags.excludeGroup),
    copiesAcls: flags.acls,
    deletedTopics: flags.deletedTopics,
    primaryWaits: flags.primaryWaits,
    schemaTopic: flags.schemas === false ? null : flags.schemaTopic,
    bytesPerSecondMax: flags.rate === Infinity ? null : flags.rate,
  };
  return Object.fromEntries(Object.entries(options).filter(([, value]) => value !== undefined));
}

/** `present` are the addresses to use without `--source`. */
export function sourceOf({ terminal }: Session, flags: MirrorFlags, present?: string[]): Promise<MirrorSource> {
  const bootstrap = flags.source === undefined ? present : parseSource(flags.source);
  return readMirrorSource({ bootstrap, configFile: flags.sourceConfig, env: terminal.env });
}

function parseSource(text: string): string[] {
  try {
    return parseBootstrap(text);
  } catch (error) {
    throw usageError((error as Error).message.replace("--bootstrap", "--source"));
  }
}
