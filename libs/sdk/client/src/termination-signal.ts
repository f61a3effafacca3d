let shared: AbortSignal | undefined;

/**
 * Aborted when the process is asked to end, by SIGTERM or Ctrl-C (SIGINT). From the first call on these signals no longer end the process at
 * once: a second one does.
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
