// Method calls on an object in another process.

export interface Call {
  readonly method: string;
  readonly args: readonly unknown[];
}

export type Outcome = { readonly result: unknown } | { readonly error: { name: string; message: string } };

export async function carryOut(target: object, { method, args }: Call): Promise<Outcome> {
  try {
    const methods = target as Record<string, (...args: readonly unknown[]) => Promise<unknown>>;
    return { result: await methods[method]!(...args) };
  } catch (error) {
    const { name, message } = error instanceof Error ? error : new Error(String(error));
    return { error: { name, message } };
  }
}

export function resultOf<T>(outcome: Outcome): T {
  if ("error" in outcome) throw Object.assign(new Error(outcome.error.message), { name: outcome.error.name });
  return outcome.result as T;
}
