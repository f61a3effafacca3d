import { once } from "node:events";
import { existsSync } from "node:fs";
import { Command, InvalidArgumentError, Option } from "commander";
import { CompressionError } from "@moldau/compression";
import { CorruptBatchError } from "@moldau/record-batch";
import { OfflineError } from "../errors";
import type { ReadQuorumFile } from "../quorum-file";
import { dumpFiles } from "./dump-files";
import { type DumpOptions, MAX_BYTES, MAX_MESSAGE_BYTES } from "./dump-options";
import {
  asGroupRecord,
  asMetadataRecord,
  asShareRecord,
  asText,
  asTransactionRecord,
  printerOf,
  type RecordPrinter,
} from "./record-printers";
import { parseCommand } from "../parse-command";

interface Flags {
  files?: string;
  printDataLog?: boolean;
  verifyIndexOnly?: boolean;
  indexSanityCheck?: boolean;
  deepIteration?: boolean;
  skipRecordMetadata?: boolean;
  maxMessageSize: number;
  maxBytes: number;
  keyDecoderClass?: string | true;
  valueDecoderClass?: string | true;
  offsetsDecoder?: boolean;
  transactionLogDecoder?: boolean;
  clusterMetadataDecoder?: boolean;
  remoteLogMetadataDecoder?: boolean;
  shareGroupStateDecoder?: boolean;
}

const STRING_DECODER = "org.apache.kafka.tools.api.StringDecoder";

/**
 * `moldau log dump`, also available under Kafka's name `moldau kafka-dump-log`: the flags of Kafka 4.4.
 * @param name the command's name, for the help
 * @returns undefined after help was printed
 * @throws OfflineError with one line that says what to do
 */
export function parseDumpArguments(args: readonly string[], name: string): DumpOptions | undefined {
  const command = new Command(name)
    .description("Prints the contents of log files of Kafka or Moldau, like kafka-dump-log. Changes nothing.")
    .option("--files <file1,file2,...>", "REQUIRED: data, index and snapshot files, separated by commas")
    .option("--print-data-log", "also print the contents of records; implied by every decoder")
    .option("--deep-iteration", "print the records of batches; implied by --print-data-log")
    .option("--verify-index-only", "check indexes against their logs without printing them")
    .option("--index-sanity-check", "check indexes as a broker does at startup, without printing them")
    .option("--skip-record-metadata", "omit offset, timestamp and sizes of records")
    .addOption(bytesOption("--max-message-size <size>", "size of the largest batch", MAX_MESSAGE_BYTES))
    .addOption(bytesOption("--max-bytes <size>", "maximum number of bytes to read from each log", MAX_BYTES))
    .option("--key-decoder-class [class]", "Kafka's String-, Default-, Integer- or LongDecoder", undefined)
    .option("--value-decoder-class [class]", "Kafka's String-, Default-, Integer- or LongDecoder", undefined)
    .option("--offsets-decoder", "decode records of __consumer_offsets")
    .option("--transaction-log-decoder", "decode records of __transaction_state")
    .option("--cluster-metadata-decoder", "decode records of __cluster_metadata")
    .option("--share-group-state-decoder", "decode records of __share_group_state")
    .addOption(new Option("--remote-log-metadata-decoder", "not supported: needs Java classes of tiered storage"))
    .addHelpText(
      "after",
      `
Examples:
  ${name} --deep-iteration --files data/broker-1/orders-0/00000000000000000000.log
  ${name} --offsets-decoder --files data/broker-1/__consumer_offsets-7/00000000000000000000.log
  ${name} --index-sanity-check --files 00000000000000000000.index,00000000000000000000.timeindex`,
    );
  if (!parseCommand(command, args, (message) => new OfflineError(message))) return undefined;
  return optionsOf(command.opts<Flags>(), name);
}

function optionsOf(flags: Flags, name: string): DumpOptions {
  if (flags.files === undefined || flags.files === "") {
    throw new OfflineError(`--files is missing; name the files to read, separated by commas; see ${name} --help`);
  }
  if (flags.remoteLogMetadataDecoder === true) {
    throw new OfflineError(
      "--remote-log-metadata-decoder: records of tiered storage's __remote_log_metadata are not supported; " +
        "without this flag, --print-data-log prints their bytes",
    );
  }
  const printer = printerFor(flags);
  const printDataLog = flags.printDataLog === true || printer !== undefined;
  return {
    // A path may contain a comma.
    files: existsSync(flags.files) ? [flags.files] : flags.files.split(","),
    printDataLog,
    deepIteration: flags.deepIteration === true || printDataLog,
    verifyIndexOnly: flags.verifyIndexOnly === true,
    indexSanityCheck: flags.indexSanityCheck === true,
    skipRecordMetadata: flags.skipRecordMetadata === true,
    maxMessageSize: flags.maxMessageSize,
    maxBytes: flags.maxBytes,
    printer: printer ?? asText,
  };
}

/** Returns undefined if no decoder was requested. */
function printerFor(flags: Flags): RecordPrinter | undefined {
  if (flags.offsetsDecoder === true) return asGroupRecord;
  if (flags.transactionLogDecoder === true) return asTransactionRecord;
  if (flags.clusterMetadataDecoder === true) return asMetadataRecord;
  if (flags.shareGroupStateDecoder === true) return asShareRecord;
  const { keyDecoderClass: key, valueDecoderClass: value } = flags;
  if (key === undefined && value === undefined) return undefined;
  const classOf = (given: string | true | undefined) => (typeof given === "string" ? given : STRING_DECODER);
  return printerOf(classOf(key), classOf(value));
}

function bytesOption(flags: string, description: string, fallback: number): Option {
  return new Option(flags, description).default(fallback).argParser((text) => {
    const value = Number(text);
    if (!/^\d+$/.test(text) || value > MAX_BYTES) {
      throw new InvalidArgumentError(`Expected a whole number of bytes, at most ${MAX_BYTES}.`);
    }
    return value;
  });
}

/** The output streams of a command, such as process.stdout and process.stderr. */
export interface Output {
  out: NodeJS.WritableStream;
  err: NodeJS.WritableStream;
}

const PIECE_CHARACTERS = 64 * 1024;

/** Runs the command. Lines are written in order, no faster than the reader takes them. */
export async function dumpCommand(
  args: readonly string[],
  name: string,
  output: Output & { readQuorumFile?: ReadQuorumFile },
): Promise<void> {
  const options = parseDumpArguments(args, name);
  if (options === undefined) return;
  const waiting = { out: "", err: "" };
  const flush = async (stream: "out" | "err") => {
    const text = waiting[stream];
    waiting[stream] = "";
    if (text !== "" && !output[stream].write(text)) await once(output[stream], "drain");
  };
  try {
    for (const { stream, text } of dumpFiles(options, output.readQuorumFile)) {
      waiting[stream] += `${text}\n`;
      if (waiting[stream].length >= PIECE_CHARACTERS) await flush(stream);
    }
  } catch (error) {
    // Errors in the files are reported in one line, like wrong arguments; Kafka's tool prints a stack trace.
    if (error instanceof CorruptBatchError || error instanceof CompressionError) throw new OfflineError(error.message);
    throw (error as NodeJS.ErrnoException).code === "ENOENT"
      ? new OfflineError(
          `${(error as NodeJS.ErrnoException).path ?? "a file"} does not exist; name existing files with --files`,
        )
      : error;
  } finally {
    await flush("out");
    await flush("err");
  }
}
