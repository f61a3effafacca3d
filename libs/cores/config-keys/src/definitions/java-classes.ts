/**
 * Checks a key that names a Java class. The classes in `known` are accepted, because their function is built in. Other classes
 * cannot run here, and a cluster must not start without the protection that they gave. `instead` ends the message with the
 * remedy.
 */
export function javaClass(known: readonly string[], instead: string): (value: string) => string | undefined {
  return (value) =>
    value === "" || known.includes(value) ? undefined : `the Java class ${value} cannot be loaded; ${instead}`;
}
