/** Removes the spaces outside strings. Unlike parsing, it changes no number and accepts any text. */
export function compactJson(text: string): string {
  return text.replace(/("[^"\\]*(?:\\.[^"\\]*)*")|\s+/g, "$1");
}
