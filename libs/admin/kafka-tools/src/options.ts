// Parses a command line like Kafka's tools (joptsimple): options can be repeated, values are written as `--key value` or
// `--key=value`, and given values are distinguished from defaults.
import { Command, CommanderError, Option } from "commander";
import { ToolUsageError } from "./tool-error";

export interface OptionDefinition {
  /** The option's name, without dashes. */
  flag: string;
  /** A second name, without dashes. Kafka renames options and keeps the old names for a while. */
  also?: string;
  /** One letter, for tools that have short options. */
  short?: string;
  /** Placeholder of the value in the help; absent if the option takes no value. */
  value?: string;
  /** The value is optional: `--state`, `--state stable`. */
  valueOptional?: boolean;
  /** Takes all words up to the next option. */
  variadic?: boolean;
  type?: "integer";
  default?: string;
  help: string;
}

/** The parsed options of a command line. */
export class Options {
  private readonly definitions: ReadonlyMap<string, OptionDefinition>;

  /** `given`: in the order of the command line; the value is undefined if there was none. */
  constructor(
    definitions: readonly OptionDefinition[],
    readonly given: readonly { flag: string; value: string | undefined }[],
    /** Positional arguments. */
    readonly words: readonly string[] = [],
  ) {
    this.definitions = new Map(definitions.map((definition) => [definition.flag, definition]));
    for (const { flag, value } of given) {
      if (value !== undefined && this.definition(flag)?.type === "integer") wholeNumber(flag, value);
    }
  }

  has(flag: string): boolean {
    return this.given.some((option) => option.flag === flag);
  }

  /** The given value, or the default. */
  value(flag: string): string | undefined {
    const values = this.values(flag);
    if (values.length > 1) {
      throw new ToolUsageError(`Found multiple arguments for option ${flag}, but you asked for only one`);
    }
    return values[0] ?? this.definition(flag)?.default;
  }

  /** Returns the value of an option that is required or has a default. */
  required(flag: string): string {
    const value = this.value(flag);
    if (value === undefined) throw new ToolUsageError(`Missing required argument "[${flag}]"`);
    return value;
  }

  values(flag: string): string[] {
    return this.given.flatMap((option) => (option.flag === flag && option.value !== undefined ? [option.value] : []));
  }

  integer(flag: string): number | undefined {
    const value = this.value(flag);
    return value === undefined ? undefined : wholeNumber(flag, value);
  }

  private definition(flag: string): OptionDefinition | undefined {
    return this.definitions.get(flag);
  }
}

function wholeNumber(flag: string, value: string): number {
  if (!/^[-+]?\d+$/.test(value) || !Number.isSafeInteger(Number(value))) {
    throw new ToolUsageError(`Cannot parse argument '${value}' of option ${flag}`);
  }
  return Number(value);
}

/** Declares the options on a command and records the given ones. */
export function declareOptions(
  command: Command,
  definitions: readonly OptionDefinition[],
  given: { flag: string; value: string | undefined }[],
): void {
  for (const definition of definitions) {
    const { flag, also, short } = definition;
    const shape = valueSyntaxOf(definition);
    const option = new Option(`${short === undefined ? "" : `-${short}, `}--${flag}${shape}`, definition.help);
    // The default is only for the help; `Options` applies it itself.
    if (definition.default) option.description += ` (default: ${definition.default})`;
    const options = [option];
    if (also !== undefined) options.push(new Option(`--${also}${shape}`, `equivalent to --${flag}`));
    for (const each of options) {
      command.addOption(each);
      command.on(`option:${each.name()}`, (text: string | null | undefined) => {
        given.push({ flag, value: text ?? undefined });
      });
    }
  }
}

/** Commander's errors with Kafka's texts; undefined if it only printed help or the version. */
export function usageErrorOf(error: CommanderError): ToolUsageError | undefined {
  if (error.exitCode === 0 || error.code === "commander.helpDisplayed") return undefined;
  const flag = /'(?:-\w, )?(-{1,2}[^ '=]+)/.exec(error.message)?.[1]?.replace(/^-+/, "") ?? "";
  switch (error.code) {
    case "commander.unknownOption":
      return new ToolUsageError(`${flag} is not a recognized option`);
    case "commander.optionMissingArgument":
      return new ToolUsageError(`Option ${flag} requires an argument`);
    default:
      return new ToolUsageError(error.message.replace(/^error: /, ""));
  }
}

const bracketed = (flag: string): string => `[${flag}]`;

/** Throws if one of these options is missing. */
export function requireOptions(options: Options, ...flags: readonly string[]): void {
  const missing = flags.find((flag) => !options.has(flag));
  if (missing !== undefined) throw new ToolUsageError(`Missing required argument "${bracketed(missing)}"`);
}

/** Throws if one of the others is combined with `used`. */
export function rejectCombination(options: Options, used: string, ...others: readonly string[]): void {
  if (!options.has(used)) return;
  const other = others.find((flag) => options.has(flag));
  if (other !== undefined) {
    throw new ToolUsageError(`Option "${bracketed(used)}" can't be used with option "${bracketed(other)}"`);
  }
}

/** Checks an option that requires one of the others. */
export function requireOneOf(options: Options, flag: string, ...others: readonly string[]): void {
  if (options.has(flag) && !others.some((other) => options.has(other))) {
    throw new ToolUsageError(`Option(s) ${bracketed(flag)} are unavailable given other options on the command line`);
  }
}

export const bootstrapServer: OptionDefinition = {
  flag: "bootstrap-server",
  value: "host:port,...",
  help: "bootstrap brokers",
};
export const bootstrapController: OptionDefinition = {
  flag: "bootstrap-controller",
  value: "host:port,...",
  help: "bootstrap controllers, instead of brokers",
};
export const commandConfig: OptionDefinition = {
  flag: "command-config",
  value: "file",
  help: "file with properties of the client: security.protocol, sasl.*, ssl.*, client.id, default.api.timeout.ms",
};

/** Returns the text after a flag's name that tells commander which values the flag takes. */
function valueSyntaxOf({ value, valueOptional, variadic }: OptionDefinition): string {
  if (value === undefined) return "";
  if (valueOptional) return ` [${value}]`;
  return variadic ? ` <${value.replace(/\.*$/, "...")}>` : ` <${value}>`;
}
