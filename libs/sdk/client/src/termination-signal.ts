let shared: AbortSignal | undefined;

/**
 * Returns a signal that aborts on SIGTERM or Ctrl-C (SIGINT). Once this function has been called, the first such signal
 * no longer terminates the process; a second one does.
 */
export function terminationSignal(): AbortSignal {
  if (shared !== undefined) return shared;
  const controller = new AbortController();
  const signals = ["SIGINT", "SIGTERM"] as const;
  const asked = (): void => {
    for (const signal of signals) process.off(signal, asked);
    controller.abort(new Error("the process received a termination signal"));
  };
  for (const signal of signals) process.on(signal, asked);
  return (shared = controller.signal);
}
