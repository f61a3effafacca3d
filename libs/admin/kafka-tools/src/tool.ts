// The definition of one of Kafka's tools, and the environment it runs in.
import type { Admin, ClientOptions } from "@moldau/client";
import type { Client, Terminal } from "@moldau/admin-kit";
import type { OptionDefinition, Options } from "./options";

export interface ToolCommand {
  readonly options: readonly OptionDefinition[];
  run(tool: ToolRun): Promise<void>;
}

export interface KafkaTool {
  /** `kafka-topics`. */
  readonly name: string;
  /** A short description for the list of all tools. */
  readonly purpose: string;
  /** A sentence for the tool's own help. */
  readonly summary: string;
  readonly examples: readonly (readonly [args: string, meaning: string])[];
  /** The tool's options, or those of each sub-command in addition to the shared ones. */
  readonly command?: ToolCommand;
  readonly options?: readonly OptionDefinition[];
  readonly subcommands?: Readonly<Record<string, ToolCommand & { readonly summary: string }>>;
  /** Prefix of errors from the cluster, if any. */
  readonly errorPrefix?: string;
  /** Where the tool prints errors from the cluster: some of Kafka's use standard output. */
  readonly errorsOn?: "output" | "notes";
  /** Exit status after an error from the cluster, by default 1; one of Kafka's tools exits with 0. */
  readonly failsWith?: number;
  /** Formats an error from the cluster; by default its text is printed. */
  readonly describe?: (error: unknown) => string | undefined;
}

/** One run of a tool. */
export interface ToolRun {
  readonly options: Options;
  readonly terminal: Terminal;
  /** Exit status if the tool does not throw. */
  exitCode: number;
  /** Prints a line to standard output; lines are written in order, at the latest when the tool ends. */
  print(line: string): void;
  /** Prints text without a newline. */
  write(text: string): void;
  /** Prints a line to standard error. */
  warn(line: string): void;
  /** Resolves when everything printed so far is written. */
  flush(): Promise<void>;
  /** Properties from the file that an option names, by default `--command-config`. */
  properties(flag?: string): Promise<Map<string, string>>;
  /** Client settings from the command line: addresses, name, time limits. Rejects unsupported ones. */
  clientOptions(settings?: ClientSettings): Promise<ClientOptions>;
  /** The client library, after checking that the cluster can be reached. */
  client(options: ClientOptions): Promise<Client>;
  /** Runs `work` with an admin client. */
  withAdmin<T>(work: (admin: Admin) => Promise<T>, settings?: ClientSettings): Promise<T>;
}

export interface ClientSettings {
  clientId?: string;
  timeoutMs?: number;
  /** Whether the tool also works with controllers. */
  controllers?: boolean;
  /** Additional properties besides the command line's file. */
  properties?: ReadonlyMap<string, string>;
  /** The option for the properties file. */
  configFlag?: string;
  /** Addresses and properties file of tools that take them as arguments. */
  servers?: string;
  configPath?: string;
}
