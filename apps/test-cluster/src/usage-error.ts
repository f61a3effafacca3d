/** A mistake in the command line. The program exits with status 2. */
export class UsageError extends Error {
  override readonly name = "UsageError";
}
