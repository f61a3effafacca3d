/** A schema that cannot be used (`kind` is `schema`), or a value or record that does not fit its schema (`data`). */
export class CodecError extends Error {
  override name = "CodecError";

  constructor(
    readonly kind: "schema" | "data",
    message: string,
  ) {
    super(shortened(message, 1000));
  }
}

/** Turns what parsers and libraries throw into a `CodecError`. */
export function blaming<T>(kind: CodecError["kind"], work: () => T): T {
  try {
    return work();
  } catch (error) {
    if (error instanceof CodecError) throw error;
    const { message } = error as Error;
    const reason = message.includes("Maximum call stack") ? "it is nested too deeply" : message;
    throw new CodecError(kind, kind === "schema" ? `the schema cannot be used: ${reason}` : reason);
  }
}

/** A fault inside a value. Its path grows while it is thrown outwards, so valid data pays nothing for paths. */
export class Mismatch extends Error {
  private path = "";

  constructor(private readonly reason: string) {
    super(reason);
  }

  static under(step: string | number, error: unknown): unknown {
    if (!(error instanceof Mismatch)) return error;
    error.path = shortened(`/${step}${error.path}`, 200);
    error.message = `${error.path}: ${error.reason}`;
    return error;
  }
}

export function shortened(text: string, lengthMax: number): string {
  return text.length > lengthMax ? `${text.slice(0, lengthMax)}…` : text;
}
