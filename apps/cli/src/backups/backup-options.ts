// What the commands for backups share: the store, the choice of topics, progress, and the description of a snapshot.
import type { Part, Selection, SnapshotSummary, Watcher } from "@moldau/backup";
import type { Addressing, ObjectStore } from "@moldau/object-store";
import type { Command } from "commander";
import { CliError, collect, plural, type Session, usageError } from "@moldau/admin-kit";
import { bytes, type Progress, startProgress } from "../terminal/progress";

export interface StoreFlags {
  s3Endpoint?: string;
  s3Region?: string;
  s3Addressing?: Addressing;
  s3Credentials?: string;
}

export interface SelectionFlags {
  topic?: string[];
  exclude?: string[];
  without?: Part[];
  encryptionKeyFile?: string;
}

const PARTS: readonly Part[] = ["groups", "configs", "quotas", "acls", "secrets"];
const ADDRESSING_STYLES: readonly Addressing[] = ["auto", "path", "virtual"];
const OPTION_NAMES = { endpoint: "--s3-endpoint", region: "--s3-region", addressing: "--s3-addressing" };
const PROGRESS_LINE_MS = 10_000;
/** Interrupted work gets this long to record its progress. Docker kills a process 10 seconds after SIGTERM. */
const STOP_MS = 5000;

export function withStore(command: Command): Command {
  return command
    .argument("<location>", "a directory, or s3://BUCKET/FOLDER")
    .option("--s3-endpoint <url>", "URL of an S3 store other than AWS; env AWS_ENDPOINT_URL")
    .option("--s3-region <region>", "the bucket's region; env AWS_REGION")
    .option(
      "--s3-addressing <style>",
      "auto, path, or virtual (the bucket name is part of the host name)",
      parseAddressing,
    )
    .option("--s3-credentials <file>", "credentials file in AWS format; default: AWS variables, profiles and roles");
}

function parseAddressing(text: string): Addressing {
  const style = ADDRESSING_STYLES.find((each) => each === text);
  if (style === undefined) throw usageError(`--s3-addressing takes ${ADDRESSING_STYLES.join(", ")}, not ${text}`);
  return style;
}

export function withSelection(command: Command): Command {
  return command
    .option("--topic <name>", "include only this topic; * is a wildcard; may be repeated", collect)
    .option("--exclude <name>", "exclude this topic; * is a wildcard; may be repeated", collect)
    .option("--without <parts>", `omit any of ${PARTS.join(",")}`, parseParts)
    .option("--encryption-key-file <file>", "a file with the key for the secrets of connectors");
}

function parseParts(text: string, before: readonly Part[] = []): Part[] {
  const parts = text.split(",").map((name) => {
    const part = PARTS.find((each) => each === name.trim());
    if (part === undefined) throw usageError(`--without takes ${PARTS.join(", ")}, not ${name}`);
    return part;
  });
  return [...before, ...parts];
}

export async function selectionOf({ terminal }: Session, flags: SelectionFlags): Promise<Selection> {
  const { topic, exclude, without, encryptionKeyFile } = flags;
  const encryptionKey = encryptionKeyFile === undefined ? undefined : await terminal.readFile(encryptionKeyFile);
  return { topics: topic, exclude, without, encryptionKey };
}

export async function storeOf({ terminal }: Session, location: string, flags: StoreFlags): Promise<ObjectStore> {
  const { openObjectStore } = await import("@moldau/object-store");
  const credentials = flags.s3Credentials === undefined ? undefined : await terminal.readFile(flags.s3Credentials);
  return openObjectStore(location, {
    endpoint: flags.s3Endpoint,
    region: flags.s3Region,
    addressing: flags.s3Addressing,
    credentials,
    env: terminal.env,
    optionNames: OPTION_NAMES,
  });
}

/** Runs work with a progress bar, or a line now and then where standard error is a log, and stops it at a signal. */
export async function watched<T>(
  { terminal }: Session,
  what: string,
  work: (watcher: Watcher) => Promise<T>,
): Promise<T> {
  const signal = terminal.interrupted();
  const warnings: string[] = [];
  let bar: Promise<Progress> | undefined;
  let lineMs = terminal.nowMs();
  const onProgress = (done: number, total: number): void => {
    bar ??= startProgress(terminal.notes, { what, total, unit: "records" });
    void bar.then((shown) => shown.update(done));
    if (terminal.notes.isTerminal || terminal.nowMs() - lineMs < PROGRESS_LINE_MS) return;
    lineMs = terminal.nowMs();
    void terminal.notes.write(`${what}: ${done.toLocaleString("en-US")} of ${plural(total, "record")}\n`);
  };
  // A request to an unresponsive cluster cannot be cancelled, so the work is abandoned STOP_MS after the signal. That is safe,
  // because the work can resume from any point.
  const ended = new AbortController();
  const abandoned = new Promise<never>((_, reject) => {
    const giveUp = () => void terminal.sleep(STOP_MS, ended.signal).then(() => reject(signal.reason as Error));
    signal.addEventListener("abort", giveUp, { signal: ended.signal });
  });
  try {
    return await Promise.race([work({ signal, onProgress, onWarning: (text) => warnings.push(text) }), abandoned]);
  } catch (error) {
    throw signal.aborted ? new CliError(`interrupted: the ${what} is unfinished; run the same command again`) : error;
  } finally {
    ended.abort();
    (await bar)?.stop();
    for (const text of warnings) await terminal.notes.write(`warning: ${text}\n`);
  }
}

export function describeSnapshot(summary: SnapshotSummary): string {
  const others = { group: summary.groups, configuration: summary.configs, quota: summary.quotas, ACL: summary.acls };
  return [
    plural(summary.topics, "topic"),
    `${plural(summary.records, "record")} (${bytes(summary.bytes)})`,
    ...Object.entries(others).flatMap(([noun, count]) => (count > 0 ? plural(count, noun) : [])),
  ].join(", ");
}
