// The environment of a command: streams, variables, signals, and the connection to a cluster. Commands use only these types, so that
// specs can replace them; real-terminal.ts is the actual process.
import type {
  CreateAdmin,
  CreateConsumer,
  createProducer,
  createTransactionalProducer,
  createShareConsumer,
  examineConnections,
} from "@moldau/client";

export interface Client {
  createAdmin: CreateAdmin;
  createProducer: typeof createProducer;
  createTransactionalProducer: typeof createTransactionalProducer;
  createConsumer: CreateConsumer;
  createShareConsumer: typeof createShareConsumer;
  examineConnections: typeof examineConnections;
}

export interface Input {
  readonly isTerminal: boolean;
  /** Total number of bytes if known (standard input is a file); for the progress bar. */
  readonly sizeBytes: number | undefined;
  chunks(): AsyncIterable<Uint8Array>;
}

export interface Output {
  readonly isTerminal: boolean;
  /** Aborted when the reader has closed the output (`| head`): further writes are useless. */
  readonly gone: AbortSignal;
  /** The stream for a progress bar; undefined if this is not a terminal. */
  readonly stream: NodeJS.WritableStream | undefined;
  /**
   * Resolves when more can be written, so that a slow reader slows the command down. Never rejects; see `gone`.
   * In a terminal and on standard error, the control characters of a string are escaped. Records and colored text are passed as bytes.
   */
  write(chunk: string | Uint8Array): Promise<void>;
}

export interface Terminal {
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly input: Input;
  /** Standard output: results only. */
  readonly output: Output;
  /** Standard error: information for people. */
  readonly notes: Output;
  client(): Promise<Client>;
  /** Resolves when one of the addresses accepts a connection; otherwise rejects with a CliError with the reasons. */
  reach(addresses: readonly string[]): Promise<void>;
  /** Aborted by the next SIGINT or SIGTERM; a second one ends the process with status 130. */
  interrupted(): AbortSignal;
  nowMs(): number;
  /** Milliseconds since the epoch, to compare with timestamps of records. */
  wallMs(): number;
  /** Waits; returns early when the signal is aborted. */
  sleep(ms: number, signal: AbortSignal): Promise<void>;
  /** The contents of a file named by an option. */
  readFile(path: string): Promise<string>;
  /** Writes a file that only its owner may read, and the folders above it. */
  saveFile(path: string, text: string): Promise<void>;
  /** Does nothing if there is no such file. */
  deleteFile(path: string): Promise<void>;
  /** Names of the files in a folder; empty if there is no such folder. */
  listFiles(folder: string): Promise<string[]>;
  /** Asks for a password, which is not shown. Only if the input is a terminal. */
  promptSecret(question: string): Promise<string>;
}
