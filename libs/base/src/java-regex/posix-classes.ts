/** Java's `\p{NAME}` for ASCII, each as the content of a character class. Source: java.util.regex.Pattern. */
export const POSIX_CLASSES: ReadonlyMap<string, string> = new Map([
  ["ASCII", "\\0-\\x7f"],
  ["Alnum", "0-9A-Za-z"],
  ["Alpha", "A-Za-z"],
  ["Blank", " \\t"],
  ["Cntrl", "\\0-\\x1f\\x7f"],
  ["Digit", "0-9"],
  ["Graph", "!-~"],
  ["Lower", "a-z"],
  ["Print", " -~"],
  ["Punct", "!-/:-@\\[-`{-~"],
  ["Space", " \\t-\\r"],
  ["Upper", "A-Z"],
  ["XDigit", "0-9A-Fa-f"],
]);
