import { Option, type Command } from "commander";
import type { ProducerOptions } from "@moldau/client";
import {
  asUtf8,
  CliError,
  collect,
  examples,
  parseHeader,
  plural,
  registryOption,
  type Session,
  splitChunks,
  usageError,
  wholeNumber,
} from "@moldau/admin-kit";
import { unescape } from "../records/escapes";
import { withTopic } from "../nearest";
import { keyAndValue, produceLines, untilAborted, type ProduceOutcome } from "../records/produce-lines";
import { bytes, startProgress } from "../terminal/progress";
import { InTransactions } from "../groups/in-transactions";
import { jsonEncoder, type SchemaFlags } from "../schemas/json-records";

const codecs = ["none", "gzip", "snappy", "lz4", "zstd"] as const;

interface Options extends SchemaFlags {
  keyDelimiter?: string;
  key?: string;
  delimiter?: string;
  header?: string[];
  compression: (typeof codecs)[number];
  partition?: number;
  emptyIsNull?: boolean;
  acks: "all" | "-1" | "0" | "1";
  count?: number;
  transactionalId?: string;
  batch?: number;
  transactionTimeout: number;
}

export function produce(parent: Command, session: Session): void {
  parent
    .command("produce")
    .description("send the lines of standard input as records")
    .argument("<topic>", "name")
    .option("-K, --key-delimiter <text>", "separates the key from the value; \\t and \\xHH are allowed")
    .option("-k, --key <text>", "key for records without one")
    .option("-D, --delimiter <text>", "separates records, whose bytes stay exact; default: the lines of a text")
    .option("-H, --header <name=value>", "header to add to every record; may be repeated", collect)
    .addOption(new Option("-z, --compression <codec>", "compress batches").choices(codecs).default("none"))
    .option("-p, --partition <n>", "send to this partition; default: by key, or any", wholeNumber("-p", 0))
    .option("-Z, --empty-is-null", "send empty values and keys as null (a tombstone in compacted topics)")
    .addOption(new Option("--acks <acks>", "required acknowledgements").choices(["all", "-1", "1", "0"]).default("all"))
    .option("-c, --count <n>", "stop after this many records", wholeNumber("-c", 1))
    .option("--transactional-id <id>", "send all records in one transaction, which is aborted if any record fails")
    .option("--batch <n>", "with --transactional-id: one transaction per n records", wholeNumber("--batch", 1))
    .option(
      "--transaction-timeout <s>",
      "the cluster aborts a transaction that stays open longer than this",
      wholeNumber("--transaction-timeout", 1),
      60,
    )
    .option(
      "--schema [version|file]",
      "values are JSON; write them with the latest schema of TOPIC-value, or register this file",
    )
    .option("--key-schema [version|file]", "like --schema, for keys and the subject TOPIC-key")
    .option("--subject <subject>", "with --schema: the subject to use instead of TOPIC-value")
    .option("--message <name>", "with --schema: the Protobuf message; default: the first")
    .addOption(registryOption())
    .addHelpText(
      "after",
      examples([
        ["echo hello | moldau produce orders", "one record"],
        ["moldau produce orders -K : -z lz4 < orders.txt", "lines of key:value, compressed"],
        ["moldau produce orders -H source=test -H v=2", "type records with headers; finish with Ctrl-D"],
        [
          "moldau produce orders --transactional-id load-7 < orders.txt",
          "read_committed consumers see all records or none",
        ],
        ["moldau produce orders --schema < orders.jsonl", "as Avro, JSON Schema or Protobuf"],
        ["echo 'order-7:' | moldau produce state -K : -Z", "delete key order-7 from a compacted topic"],
      ]),
    )
    .action((topic: string, options: Options) => run(session, topic, options));
}

async function run(session: Session, topic: string, options: Options): Promise<void> {
  const { terminal } = session;
  const delimiter = nonEmpty("-D", options.delimiter ?? "\n");
  // Windows begins a text file with a byte order mark, and ends its lines with CR LF.
  const isText = options.delimiter === undefined || options.schema !== undefined;
  const keyDelimiter = options.keyDelimiter === undefined ? undefined : nonEmpty("-K", options.keyDelimiter);
  const fixedKey = options.key === undefined ? undefined : Buffer.from(options.key);
  const lineOptions = { keyDelimiter, key: fixedKey, emptyIsNull: options.emptyIsNull };
  const headers = (options.header ?? []).map(parseHeader);
  // This is rpk's syntax, but a header's name may also contain a colon.
  for (const { name } of headers.filter((header) => header.value === null && header.name.includes(":"))) {
    await session.note(`-H ${name} is a header without a value; for a value, write -H ${name.replace(":", "=")}`);
  }
  const acks = acksOf(options.acks);
  const { transactionalId } = options;
  if (transactionalId === undefined && options.batch !== undefined) {
    throw usageError("--batch sets the size of transactions and needs --transactional-id");
  }
  if (transactionalId !== undefined && acks !== -1) {
    throw usageError("transactions need --acks all");
  }

  const partitions = await session.withAdmin(async (admin) => {
    const [described] = await withTopic(admin, topic, () => admin.describeTopics([topic]), "create");
    return described?.partitions.length ?? 0;
  });
  if (options.partition !== undefined && options.partition >= partitions) {
    throw new CliError(`topic ${topic} has no partition ${options.partition}; it has 0 to ${partitions - 1}`);
  }

  const encode = await jsonEncoder(session, topic, options);
  const client = await terminal.client();
  const settings = {
    ...(await session.clientOptions()),
    compression: options.compression,
    // Longer than it takes to read a line, shorter than a person notices; fast input fills batches anyway.
    lingerMs: 5,
  };
  const transactional =
    transactionalId === undefined
      ? undefined
      : client.createTransactionalProducer({
          ...settings,
          transactionalId,
          transactionTimeoutMs: options.transactionTimeout * 1000,
        });
  const producer = transactional ?? client.createProducer({ ...settings, acks, idempotent: acks === -1 });
  const transactions = transactional && new InTransactions(transactional, transactionalId!);
  if (terminal.input.isTerminal) await session.note("one record per line; end with Ctrl-D");
  const interrupted = terminal.interrupted();
  const byCount = options.count !== undefined;
  const progress = await startProgress(terminal.notes, {
    what: `produce ${topic}`,
    total: byCount ? options.count : terminal.input.sizeBytes,
    unit: byCount ? "records" : "bytes",
  });
  const startedMs = terminal.nowMs();
  let outcome: ProduceOutcome;
  try {
    await transactions?.begin();
    const input = untilAborted(terminal.input.chunks(), interrupted);
    outcome = await produceLines({
      lines: splitChunks(isText ? asUtf8(input) : input, delimiter, { interrupted }),
      isText,
      skipsEmpty: options.schema !== undefined && !options.emptyIsNull,
      enqueue(line, listener) {
        const { key, value } = keyAndValue(line, lineOptions);
        // A record with all fields spares the producer a copy.
        const record = { topic, partition: options.partition, timestampMs: terminal.wallMs(), key, value, headers };
        producer.enqueue(encode ? encode(record) : record, listener);
      },
      flush: () => producer.flush(),
      count: options.count,
      batch: transactions && { records: options.batch ?? Infinity, end: (soFar) => transactions.next(soFar) },
      onProgress: (records, inputBytes) => progress.update(byCount ? records : inputBytes),
    });
    await transactions?.end(outcome, interrupted.aborted);
  } finally {
    progress.stop();
    await producer.close().catch(() => undefined);
  }
  const seconds = (terminal.nowMs() - startedMs) / 1000;
  if (transactions === undefined) await report(session, topic, outcome, seconds);
  else await transactions.report(session, topic, outcome, seconds);
  if (interrupted.aborted) session.exitCode = 130;
  if (outcome.failed > 0) {
    const { line, reason } = outcome.failure ?? { line: 0, reason: "unknown" };
    // In a transaction, all open records fail together with the first.
    const which = transactions === undefined ? "" : "; their transaction was aborted";
    throw new CliError(`${plural(outcome.failed, "record")} failed, the first in line ${line}: ${reason}${which}`);
  }
}

function nonEmpty(option: string, text: string): Uint8Array {
  const unescaped = unescape(text);
  if (unescaped.length === 0) throw usageError(`${option} is empty; it needs at least one character`);
  return unescaped;
}

/** A summary for people; it goes to standard output only if JSON or YAML was requested. */
async function report(session: Session, topic: string, outcome: ProduceOutcome, seconds: number): Promise<void> {
  const { acknowledged, failed } = outcome;
  await session.note(
    `${plural(acknowledged, "record")} acknowledged, ${bytes(outcome.bytes)} in ${seconds.toFixed(1)} s` +
      (failed > 0 ? `; ${failed} failed` : ""),
  );
  await session.print({ data: { topic, acknowledged, failed, bytes: outcome.bytes }, text: () => "" });
}

function acksOf(text: string | undefined): ProducerOptions["acks"] {
  if (text === "0") return 0;
  return text === "1" ? 1 : -1;
}
