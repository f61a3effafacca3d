import { createRequire } from "node:module";
import pino, { type DestinationStream, type Logger } from "pino";
import type * as Pretty from "pino-pretty";
import type { LossListener } from "./line-writer";
import { LogFile } from "./log-file";
import { rateLimited } from "./rate-limited";
import { standardWriter } from "./standard-streams";
import type { Cell } from "./telemetry";
import { parseTraceparent } from "./traceparent";

export interface LoggingOptions {
  /** The process's name in every line: `moldau-broker`. */
  service: string;
  nodeId: number;
  instance?: string | undefined;
  /** trace, debug, info, warn, error, fatal or silent. */
  level: string;
  /** A file for JSON lines. Without it, lines go to standard error, formatted if that is a terminal. */
  file?: string;
  /** The size in bytes at which `file` is rotated; 0 or absent for never. */
  fileMaxBytes?: number;
  /** With `fileMaxBytes`: the number of files, with the current one. */
  fileMaxCount?: number;
  /** The lowest level that also goes to the terminal if there is a `file`; none if undefined. */
  terminalLevel?: string;
  /** Returns the counter of lost lines for an output. */
  lost?: (output: string) => Cell;
  /** Replaces file and standard error in tests. */
  destination?: DestinationStream;
}

export interface Logging {
  log: Logger;
  /** Reopens the log file after it was renamed. */
  reopen(): void;
}

const STDERR = 2;

/**
 * Writes one JSON line per event. A `traceparent` field becomes trace_id and span_id, by which log stores join lines and traces.
 * Lines are written synchronously: a crash loses none, and hot paths log nothing. An output that does not accept them (a full
 * disk, a stalled reader) loses lines, which are counted, but never blocks or throws.
 */
export function openLogging(options: LoggingOptions): Logging {
  const lossesOf = (output: string): LossListener => reportLosses(output, () => log, options.lost?.(output));
  const outputs = options.destination ? { destination: options.destination } : outputsOf(options, lossesOf);
  const log: Logger = pino(
    {
      level: options.level,
      base: { service: options.service, instance: options.instance ?? options.nodeId, pid: process.pid },
      timestamp: pino.stdTimeFunctions.isoTime,
      formatters: {
        level: (label) => ({ level: label }),
        log: (fields) => (typeof fields["traceparent"] === "string" ? withTraceIds(fields) : fields),
      },
    },
    outputs.destination,
  );
  return { log, reopen: () => outputs.file?.reopen() };
}

/** `openLogging` for callers that never reopen a file. */
export function createLogger(options: LoggingOptions): Logger {
  return openLogging(options).log;
}

interface Outputs {
  destination: DestinationStream;
  file?: LogFile;
}

function outputsOf(options: LoggingOptions, lossesOf: (output: string) => LossListener): Outputs {
  const { level, file: path, fileMaxBytes, fileMaxCount, terminalLevel } = options;
  if (level === "silent") return { destination: { write: () => undefined } };
  if (path === undefined) return { destination: terminal(lossesOf("standard error")) };
  const file = new LogFile(
    { path, maxBytes: fileMaxBytes || Infinity, maxFiles: Math.max(1, fileMaxCount ?? 1) },
    lossesOf(path),
  );
  return { destination: withTerminal(file, terminalLevel, lossesOf), file };
}

/** Lines from `terminalLevel` on also go to standard error, and so do errors that cannot be written to the file. */
function withTerminal(
  file: LogFile,
  terminalLevel: string | undefined,
  lossesOf: (output: string) => LossListener,
): DestinationStream {
  let standardError: DestinationStream | undefined;
  const terminalThreshold = terminalLevel === undefined ? Infinity : pino.levels.values[terminalLevel]!;
  const destination = {
    // Makes pino set lastLevel before each line.
    [pino.symbols.needsMetadataGsym]: true,
    lastLevel: 0,
    write(line: string): void {
      const written = file.write(line);
      if (this.lastLevel >= terminalThreshold || (!written && this.lastLevel >= pino.levels.values["error"]!)) {
        (standardError ??= terminal(lossesOf("standard error"))).write(line);
      }
    },
  };
  return destination;
}

/** pino-pretty is loaded only for a terminal, because it costs start-up time and memory. */
function terminal(listener: LossListener): DestinationStream {
  const writer = standardWriter(STDERR, listener);
  if (!process.stderr.isTTY) return { write: (line) => void writer.write(line) };
  const { prettyFactory } = createRequire(__filename)("pino-pretty") as typeof Pretty;
  const pretty = prettyFactory({
    colorize: true,
    translateTime: "SYS:HH:MM:ss.l",
    ignore: "pid,service,instance",
  });
  return { write: (line) => void writer.write(pretty(withoutControls(line))) };
}

/**
 * Makes the control characters in a JSON line print as visible escapes, except line breaks and tabs. pino-pretty would print
 * them as they are, and a message may contain a name that a client has chosen.
 */
function withoutControls(json: string): string {
  return json.replace(/\\(?:u00[01][\da-f]|.)|[\x7f-\x9f]/g, (found) => {
    // JSON leaves DEL and the C1 controls unescaped. The other controls are escapes already, whose backslash is doubled.
    if (found.length === 1) return `\\\\u00${found.charCodeAt(0).toString(16)}`;
    return /^\\[ubfr]/.test(found) && found !== "\\u" ? `\\${found}` : found;
  });
}

/** Counts the lines that an output loses, and logs when that begins and ends. */
function reportLosses(output: string, log: () => Logger, cell: Cell = { value: 0 }): LossListener {
  let reason: string | undefined;
  // The report is logged after the current line, which may be the logger's first.
  const later = (tell: () => void) => void setImmediate(tell).unref();
  return {
    lost(lines, why) {
      cell.value += lines;
      if (reason !== undefined) return;
      reason = why;
      later(() => rateLimited(log()).error({ output, reason: why }, "log lines cannot be written and are lost"));
    },
    written() {
      if (reason === undefined) return;
      const why = reason;
      reason = undefined;
      later(() => rateLimited(log()).warn({ output, reason: why, lostSinceStart: cell.value }, "log lines were lost"));
    },
  };
}

function withTraceIds(fields: Record<string, unknown>): Record<string, unknown> {
  const { traceparent, ...rest } = fields;
  const context = parseTraceparent(traceparent as string);
  return context ? { ...rest, trace_id: context.traceId, span_id: context.spanId } : rest;
}
