import type { Logger } from "pino";

/** The levels in the notation of Kafka's tools (log4j), and in pino's. */
const levelNames: readonly (readonly [log4j: string, pino: string])[] = [
  ["TRACE", "trace"],
  ["DEBUG", "debug"],
  ["INFO", "info"],
  ["WARN", "warn"],
  ["ERROR", "error"],
  ["FATAL", "fatal"],
  ["OFF", "silent"],
];

/** The logger from which the others inherit their level. Source: org.apache.kafka.server.logger.LoggingController. */
export const ROOT_LOGGER = "root";

/** The levels that can be set, in log4j's notation. */
export const logLevels: readonly string[] = levelNames.slice(0, -1).map(([log4j]) => log4j);

interface NamedLogger {
  log: Logger;
  /** Whether the level was set for this logger, not inherited. */
  hasOwnLevel: boolean;
  /** The logger's children, which copied its level when they were created. */
  children: WeakRef<Logger>[];
}

/** A node's loggers by name, whose levels can be changed at run time. Levels are in log4j's notation. */
export class Loggers {
  readonly #root: Logger;
  readonly #named = new Map<string, NamedLogger>();

  constructor(parent: Logger, bindings: Readonly<Record<string, unknown>> = {}) {
    this.#root = parent.child(bindings);
  }

  /** Creates the logger of that name. It inherits the root's level until it gets its own. */
  create(name: string, bindings: Readonly<Record<string, unknown>>): Logger {
    const log = this.#root.child(bindings);
    const named: NamedLogger = { log, hasOwnLevel: false, children: [] };
    log.onChild = (child) => {
      named.children = named.children.filter((known) => known.deref() !== undefined);
      named.children.push(new WeakRef(child as unknown as Logger));
    };
    this.#named.set(name, named);
    return log;
  }

  /** Names and levels, the root first. */
  levels(): [name: string, level: string][] {
    const named = [...this.#named].map(([name, { log }]): [string, string] => [name, toLog4j(log.level)]);
    return [[ROOT_LOGGER, toLog4j(this.#root.level)], ...named];
  }

  has(name: string): boolean {
    return name === ROOT_LOGGER || this.#named.has(name);
  }

  /** Sets a level; undefined makes the logger inherit again, which has no effect on the root. */
  set(name: string, level: string | undefined): void {
    if (name === ROOT_LOGGER) {
      if (level === undefined) return;
      this.#root.level = toPino(level);
      for (const named of this.#named.values()) if (!named.hasOwnLevel) apply(named, this.#root.level);
      return;
    }
    const named = this.#named.get(name);
    if (named === undefined) return;
    named.hasOwnLevel = level !== undefined;
    apply(named, level === undefined ? this.#root.level : toPino(level));
  }
}

function apply({ log, children }: NamedLogger, level: string): void {
  log.level = level;
  for (const reference of children) {
    const child = reference.deref();
    if (child !== undefined) child.level = level;
  }
}

function toLog4j(level: string): string {
  return levelNames.find(([, pino]) => pino === level)?.[0] ?? level.toUpperCase();
}

function toPino(level: string): string {
  return levelNames.find(([log4j]) => log4j === level.toUpperCase())?.[1] ?? level.toLowerCase();
}
