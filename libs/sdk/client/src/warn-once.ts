const MESSAGES_MAX = 100;
const emitted = new Set<string>();

/** Emits a process warning, once for each message, for input that a program may pass but that has no effect. */
export function warnOnce(message: string): void {
  if (emitted.has(message) || emitted.size >= MESSAGES_MAX) return;
  emitted.add(message);
  process.emitWarning(message, "MoldauWarning");
}
