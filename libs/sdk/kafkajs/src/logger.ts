import { type KafkaConfig, type LogEntry, type Logger, logLevel } from "./api";

type Label = "ERROR" | "WARN" | "INFO" | "DEBUG";

const CONSOLE_METHODS = { ERROR: "error", WARN: "warn", INFO: "info", DEBUG: "log" } as const;

/** The variable KAFKAJS_LOG_LEVEL takes precedence over the configured level. */
export function createLogger(config: Pick<KafkaConfig, "logLevel" | "logCreator">): Logger {
  const forced = (logLevel as unknown as Record<string, logLevel>)[process.env.KAFKAJS_LOG_LEVEL?.toUpperCase() ?? ""];
  let rootLevel = forced ?? config.logLevel ?? logLevel.INFO;
  const write = config.logCreator?.(rootLevel) ?? writeToConsole;

  function loggerOf(namespace: string, ownLevel?: logLevel): Logger {
    const method = (label: Label) => (message: string, extra?: object) => {
      const level = logLevel[label];
      if (level > (ownLevel ?? rootLevel)) return;
      const log = { timestamp: new Date().toISOString(), logger: "kafkajs", message, ...extra };
      write({ namespace, level, label, log });
    };
    return {
      error: method("ERROR"),
      warn: method("WARN"),
      info: method("INFO"),
      debug: method("DEBUG"),
      namespace: (name, level) => loggerOf(name, forced ?? level),
      setLogLevel: (level) => void (rootLevel = level),
    };
  }
  return loggerOf("");
}

function writeToConsole({ namespace, label, log }: LogEntry): void {
  const message = namespace ? `[${namespace}] ${log.message}` : log.message;
  console[CONSOLE_METHODS[label as Label]](JSON.stringify({ level: label, ...log, message }));
}
