import type { Level, Logger } from "pino";

/** The methods of a logger that take fields and a message. */
export type RateLimitedLog = Record<Exclude<Level, "trace">, (fields: object, message: string) => void>;

interface Kind {
  /** Lines of this kind that were written in this minute. */
  written: number;
  /** Lines of this kind that were omitted since the last written one. */
  leftOut: number;
  /** The newest omitted line. */
  latest: object;
}

const WINDOW_MS = 60_000;

/** Bounds the memory in case a message is not a constant. */
const KINDS_MAX = 200;
const OTHERS = "too many distinct events to log this one by name";

/** The rate-limited loggers that exist, by underlying logger and by lines a minute. */
const instances = new WeakMap<Logger, Map<number, RateLimitedLog>>();

/**
 * A logger for events that clients can cause by the thousand: refused connections, failed requests. The first line of a kind is
 * written at once, then at most one a minute: the newest, with the number of omitted ones as `leftOut`. The message identifies
 * the kind, so it must be a constant; put everything else into the fields. Call it where the line is written:
 * `rateLimited(log).warn({ client }, "…")`. `linesAMinute`: for events that are informative one by one as long as there are few,
 * such as created topics.
 */
export function rateLimited(log: Logger, linesAMinute = 1): RateLimitedLog {
  let byNumber = instances.get(log);
  if (byNumber === undefined) instances.set(log, (byNumber = new Map()));
  let limited = byNumber.get(linesAMinute);
  if (limited === undefined) byNumber.set(linesAMinute, (limited = create(log, linesAMinute)));
  return limited;
}

function create(log: Logger, linesAMinute: number): RateLimitedLog {
  const kinds = new Map<string, Kind>();

  const methodFor = (level: keyof RateLimitedLog) => {
    // A window lasts a minute. If lines were omitted in it, the newest is written at its end, as the first of the next window.
    const startWindow = (key: string, message: string): void => {
      const kind: Kind = { written: 1, leftOut: 0, latest: {} };
      kinds.set(key, kind);
      setTimeout(() => {
        kinds.delete(key);
        if (kind.leftOut === 0) return;
        startWindow(key, message);
        log[level]({ ...kind.latest, leftOut: kind.leftOut - 1 }, message);
      }, WINDOW_MS).unref();
    };
    return (fields: object, message: string): void => {
      if (!log.isLevelEnabled(level)) return;
      let key = `${level} ${message}`;
      if (kinds.size >= KINDS_MAX && !kinds.has(key)) key = message = OTHERS;
      const kind = kinds.get(key);
      if (kind !== undefined && kind.written >= linesAMinute) {
        kind.leftOut++;
        kind.latest = fields;
        return;
      }
      if (kind === undefined) startWindow(key, message);
      else kind.written++;
      log[level](fields, message);
    };
  };
  return {
    debug: methodFor("debug"),
    info: methodFor("info"),
    warn: methodFor("warn"),
    error: methodFor("error"),
    fatal: methodFor("fatal"),
  };
}
