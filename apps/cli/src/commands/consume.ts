import { partitionName } from "@moldau/inspect";
import { Option, type Command } from "commander";
import type { Admin, Consumer, ConsumerOptions } from "@moldau/client";
import {
  CliError,
  collect,
  examples,
  parsePartitions,
  registryOption,
  type Session,
  usageError,
  warnOfIncidents,
  wholeNumber,
} from "@moldau/admin-kit";
import { consumeLoop, type ConsumeRun } from "../records/consume-loop";
import { compileFormat, formatVerbs, type RecordFormat } from "../records/format-record";
import { withTopic } from "../nearest";
import { startProgress } from "../terminal/progress";
import { jsonFormat, recordWriter, yamlFormat } from "../records/record-writer";
import { jsonDecoder, type SchemaFlags } from "../schemas/json-records";
import { notBeforeLogStart, parseStart, startOffset, type Start } from "../records/start-offset";

interface Options extends SchemaFlags {
  group?: string;
  groupProtocol: "classic" | "consumer";
  offset: string;
  partition?: string[];
  exit?: boolean;
  count?: number;
  format?: string;
  json?: boolean;
  keyDelimiter?: string;
  delimiter?: string;
  printNull?: boolean;
  isolation: "read_uncommitted" | "read_committed";
}

export function consume(parent: Command, session: Session): void {
  parent
    .command("consume")
    .description("print the records of a topic")
    .argument("<topic>", "name")
    .option("-g, --group <group>", "join this group: continue from its offsets, and commit what was printed")
    .addOption(
      new Option("--group-protocol <protocol>", "with -g: the group protocol; consumer selects KIP-848")
        .choices(["classic", "consumer"])
        .default("classic"),
    )
    .option(
      "-o, --offset <offset>",
      "beginning, end, N, -N (N before the end), s@MS (from a time); with -g: used if there is no committed offset",
      "beginning",
    )
    .option("-p, --partition <n,...>", "only these partitions; may be repeated", collect)
    .option("-e, --exit", "exit after the last record that currently exists")
    .option("-c, --count <n>", "exit after this many records", wholeNumber("-c", 1))
    .option("-f, --format <format>", "format of a record, in kcat's syntax (below)")
    .option("-J, --json", "one JSON object per record, as kcat prints; equivalent to --output json")
    .option("-K, --key-delimiter <text>", "print key and delimiter before the value")
    .option("-D, --delimiter <text>", "print this after each record instead of a line break; \\t and \\xHH are allowed")
    .option("-Z, --print-null", "print NULL for null keys and values")
    .addOption(
      new Option("--isolation <level>", "read_uncommitted also prints records of open and aborted transactions")
        .choices(["read_uncommitted", "read_committed"])
        .default("read_committed"),
    )
    .option("--schema", "print values as JSON, each decoded with the schema that it references")
    .option("--key-schema", "like --schema, for keys")
    .addOption(registryOption())
    .addHelpText("after", verbsText())
    .addHelpText(
      "after",
      examples([
        ["moldau consume orders -e", "all records"],
        ["moldau consume orders -o end", "print new records until Ctrl-C"],
        ["moldau consume orders -o -10 -e", "the last ten records of each partition"],
        ["moldau consume orders -g billing -c 100", "the group's next hundred records"],
        ["moldau consume orders -g billing --group-protocol consumer", "with the group protocol of KIP-848"],
        ["moldau consume orders -f '%t [%p] at %o: %k = %s\\n'", "with topic, partition, offset and key"],
        ["moldau consume orders --schema", "Avro, JSON Schema or Protobuf as JSON"],
        ["moldau consume orders -J -e | jq .payload", "for a script"],
      ]),
    )
    .action((topic: string, options: Options) => run(session, topic, options));
}

function verbsText(): string {
  return `\nFormat verbs:\n${formatVerbs.map(([verb, meaning]) => `  ${verb.padEnd(20)} ${meaning}`).join("\n")}`;
}

async function run(session: Session, topic: string, options: Options): Promise<void> {
  const { terminal } = session;
  const start = parseStart(options.offset);
  const write = recordWriter(terminal.output, await formatOf(session, options));
  const partitions = options.partition && parsePartitions(options.partition);
  if (options.group === undefined && options.groupProtocol !== "classic") throw usageError("--group-protocol needs -g");
  if (options.group !== undefined) checkGroupOptions(start, partitions);
  else if (start.kind === "stored")
    throw usageError("--offset stored is the committed offset of a group; name the group with -g");

  const decode = await jsonDecoder(session, options);
  const interrupted = terminal.interrupted();
  const client = await session.connect();
  const readPlan = await session.withAdmin(async (admin) => {
    await warnOfIncidents(session, admin, [topic]);
    return plan(admin, topic, { ...options, start, partitions });
  });
  if (readPlan.kind === "assigned" && options.exit && readPlan.heldBack !== undefined) {
    const remedy = "--isolation read_uncommitted prints the later records too";
    await terminal.notes.write(`note: ${readPlan.heldBack} is read only up to an open transaction; ${remedy}\n`);
  }
  // Nothing to wait for: the partitions end where reading would start.
  if (readPlan.kind === "assigned" && options.exit && readPlan.total === 0) return;

  let joined = false;
  const consumer = client.createConsumer({
    ...(await session.clientOptions()),
    groupId: options.group,
    groupProtocol: options.groupProtocol,
    offsetReset: offsetReset(start),
    isolation: options.isolation,
    onAssigned: () => (joined = true),
    // Commit what was printed, so that the partition's next owner does not print it again.
    onRevoked: () => (options.group === undefined ? undefined : consumer.commit()),
  });
  const total = Math.min(
    options.count ?? Infinity,
    readPlan.kind === "assigned" && options.exit ? readPlan.total : Infinity,
  );
  let commit = false;
  try {
    await open(consumer, topic, readPlan);
    const progress = await startProgress(terminal.notes, {
      what: `consume ${topic}`,
      // There is no progress bar if the records go to a terminal, because it would disturb them.
      total: Number.isFinite(total) && !terminal.output.isTerminal ? total : undefined,
      unit: "records",
    });
    try {
      const { ended } = await consumeLoop({
        consumer,
        write: decode ? async (records) => write(await decode(records)) : write,
        count: options.count,
        end: endOf(options, readPlan),
        commitIntervalMs: options.group === undefined ? undefined : 1000,
        joined: () => joined,
        interrupted,
        gone: terminal.output.gone,
        nowMs: () => terminal.nowMs(),
        onProgress: (records) => progress.update(records),
        onStall(at) {
          const what = `the records of ${partitionName(at)} from offset ${at.position} do not arrive`;
          void terminal.notes.write(`warning: ${what}; still waiting, see moldau cluster health\n`);
        },
      });
      // Records that the closed output did not take are not committed, and will be delivered again.
      commit = options.group !== undefined && ended !== "reader-gone";
    } finally {
      progress.stop();
    }
  } finally {
    await consumer.close({ commit });
  }
}

function checkGroupOptions(start: Start, partitions: readonly number[] | undefined): void {
  if (partitions) throw usageError("with -g the group assigns the partitions; omit -p or -g");
  if (start.kind !== "beginning" && start.kind !== "end" && start.kind !== "stored") {
    throw usageError(
      "with -g, the consumer resumes from the committed offsets; " +
        "--offset must be beginning or end, and applies to partitions without a committed offset",
    );
  }
}

function offsetReset(start: Start): ConsumerOptions["offsetReset"] {
  if (start.kind === "end") return "latest";
  return start.kind === "stored" ? "none" : "earliest";
}

async function formatOf(session: Session, options: Options): Promise<RecordFormat> {
  const output = options.json ? "json" : session.settings().output;
  const structured = output === "json" || output === "yaml" ? output : undefined;
  if (structured && (options.format !== undefined || options.keyDelimiter !== undefined)) {
    throw usageError(`-f and -K are for text output; omit them with ${structured === "json" ? "JSON" : "YAML"} output`);
  }
  if (options.delimiter !== undefined && (structured || options.format !== undefined)) {
    throw usageError(
      structured ? "-D is for text output; omit it" : "omit -D, and end the format of -f with the delimiter",
    );
  }
  if (structured === "json") return jsonFormat;
  if (structured === "yaml") return yamlFormat();
  const withKey = options.keyDelimiter === undefined ? "" : `%k${options.keyDelimiter.replaceAll("%", "%%")}`;
  const end = options.delimiter?.replaceAll("%", "%%") ?? "\\n";
  return compileFormat(options.format ?? `${withKey}%s${end}`, { nullText: options.printNull ? "NULL" : "" });
}

type Plan =
  | { kind: "group" }
  | {
      kind: "assigned";
      starts: { topic: string; partition: number; offset: number }[];
      ends: ReadonlyMap<string, number>;
      /** Number of offsets between starts and ends: an upper limit for the number of records. */
      total: number;
      /** The first partition that has records after its end, because of an open transaction. */
      heldBack: string | undefined;
    };

/** Determines start and end offsets once, so that `-e` ends even while new records are written. */
async function plan(
  admin: Admin,
  topic: string,
  options: Pick<Options, "group" | "isolation" | "exit"> & { start: Start; partitions: readonly number[] | undefined },
): Promise<Plan> {
  const [described] = await withTopic(admin, topic, () => admin.describeTopics([topic]), "create");
  const { group, start, isolation } = options;
  if (group !== undefined || start.kind === "stored") return { kind: "group" };
  const all = (described?.partitions ?? []).map(({ partition }) => partition).sort((a, b) => a - b);
  const unknown = options.partitions?.find((partition) => !all.includes(partition));
  if (unknown !== undefined) {
    throw new CliError(`topic ${topic} has no partition ${unknown}; it has 0 to ${all.length - 1}`);
  }
  const partitions = (options.partitions ?? all).map((partition) => ({ topic, partition }));
  // The high watermarks come first, so that only an open transaction can keep an end below them.
  const mayEndEarly = options.exit === true && isolation === "read_committed";
  const watermarks = mayEndEarly
    ? await admin.listOffsets(partitions, "latest", { isolation: "read_uncommitted" })
    : [];
  const [latest, atTime] = await Promise.all([
    // While a transaction is open, read_committed consumers get no further than the last stable offset.
    admin.listOffsets(partitions, "latest", { isolation }),
    start.kind === "time" ? admin.listOffsets(partitions, start.timestampMs) : undefined,
  ]);
  const wanted = partitions.map((at) => {
    const name = partitionName(at);
    return { ...at, offset: startOffset(start, { latest: latest.get(name) ?? 0, atTime: atTime?.get(name) }) };
  });
  const starts = start.kind === "end" ? wanted : await notBeforeLogStart(admin, wanted);
  const total = starts.reduce((sum, at) => sum + ((latest.get(partitionName(at)) ?? 0) - at.offset), 0);
  const heldBack = [...watermarks].find(([name, offset]) => offset > (latest.get(name) ?? offset))?.[0];
  return { kind: "assigned", starts, ends: latest, total, heldBack };
}

async function open(consumer: Consumer, topic: string, readPlan: Plan): Promise<void> {
  if (readPlan.kind === "group") await consumer.subscribe([topic]);
  else await consumer.assign(readPlan.starts);
}

function endOf(options: Options, readPlan: Plan): ConsumeRun["end"] {
  if (!options.exit) return { kind: "never" };
  return readPlan.kind === "group" ? { kind: "caught-up" } : { kind: "offsets", ends: readPlan.ends };
}
