// How commands are stored in a service's topic. Servers and restores both read and write them.
import { type Command, COMMAND_VERSION } from "./command";

export const COMMAND_LOG_VERSION = 1;

export interface LoggedCommand {
  readonly version: number;
  /** From 0, without gaps. A record with an earlier number is a late write of a former leader, and is ignored. */
  readonly sequence: number;
  /** ksqlDB's id of a command, such as ``stream/`ORDERS`/create``. */
  readonly commandId: string;
  /** Set if the command starts a query. It is the query's group id, and the prefix of its internal topics. */
  readonly applicationId?: string | undefined;
  readonly command: Command;
}

/** `writer` makes the key unique, so that compaction never replaces a command with an ignored one. */
export function loggedCommand(value: Omit<LoggedCommand, "version">, writer: string): { key: string; value: string } {
  return {
    key: `command/${value.sequence}/${writer}`,
    value: JSON.stringify({ version: COMMAND_LOG_VERSION, ...value }),
  };
}

/**
 * Why a server must stop at a command. Skipping it would give the server another catalog than the others, and as the
 * leader it would then reuse the numbers of commands. `applied` is the number of the last command.
 */
export function whyUnreadable(record: LoggedCommand, applied: number): string | undefined {
  // A later format may have other fields.
  const [version, known] =
    record.version > COMMAND_LOG_VERSION
      ? [record.version, COMMAND_LOG_VERSION]
      : [record.command.version, COMMAND_VERSION];
  if (version > known) {
    return `has a command of format ${version}, but this release reads format ${known}; upgrade this server`;
  }
  if (record.sequence <= applied + 1) return undefined;
  return `has lost the commands ${applied + 1} to ${record.sequence - 1}; restore the topic, or delete it and run the statements again`;
}
