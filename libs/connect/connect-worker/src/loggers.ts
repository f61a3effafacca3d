// Log levels that can be changed while the worker runs (KIP-495, KIP-976). Names and levels are Log4j's.
import type { Log } from "@moldau/services-kit";

export type Logger = Log;

export const levels = ["ALL", "TRACE", "DEBUG", "INFO", "WARN", "ERROR", "FATAL", "OFF"] as const;
export type Level = (typeof levels)[number];

export interface LoggerLevel {
  readonly level: Level;
  readonly last_modified: number | null;
}

const ROOT = "root";
/** Any name can be set, because tools set the names of Kafka's classes. */
const LOGGERS_MAX = 1_000;

export class Loggers {
  private readonly known: Map<string, LoggerLevel>;

  constructor(
    private readonly write: Logger,
    rootLevel: Level,
  ) {
    this.known = new Map([[ROOT, { level: rootLevel, last_modified: null }]]);
  }

  create(name: string): Logger {
    this.known.set(name, this.known.get(ROOT)!);
    return (level, message, fields) => {
      const threshold = levels.indexOf(this.known.get(name)!.level);
      if (levels.indexOf(level.toUpperCase() as Level) >= threshold) this.write(level, message, fields);
    };
  }

  get(name: string): LoggerLevel | undefined {
    return this.known.get(name.toLowerCase() === ROOT ? ROOT : name);
  }

  all(): Record<string, LoggerLevel> {
    return Object.fromEntries([...this.known].sort(([a], [b]) => (a < b ? -1 : 1)));
  }

  /** Sets the level of a logger and of those below it, and returns their names. */
  set(namespace: string, level: Level): string[] {
    const isRoot = namespace.toLowerCase() === ROOT;
    const names = [...this.known.keys()].filter((name) => isRoot || `${name}.`.startsWith(`${namespace}.`));
    if (!isRoot && !this.known.has(namespace) && this.known.size < LOGGERS_MAX) names.push(namespace);
    for (const name of names) {
      if (this.known.get(name)?.level !== level) this.known.set(name, { level, last_modified: Date.now() });
    }
    return names.sort();
  }
}

export const levelOf = (text: string): Level | undefined => levels.find((level) => level === text.toUpperCase());
