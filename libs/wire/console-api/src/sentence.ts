/** Ends a message with a period. Some of the cluster's messages are phrases, and others end in complete sentences. */
export function withPeriod(message: string): string {
  const text = message.trimEnd();
  return /[.?!…]$/.test(text) ? text : `${text}.`;
}
