/** A wrong command line; printed with a pointer to the help. Exit status 1, as in Kafka's tools. */
export class ToolUsageError extends Error {
  override readonly name = "ToolUsageError";
}

/** An error that Kafka's tool prints without a prefix. */
export class TerseError extends Error {
  override readonly name = "TerseError";
}

/** The tool failed: one line on standard error, exit status 1. */
export class ToolError extends Error {
  override readonly name = "ToolError";
}
