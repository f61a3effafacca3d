/**
 * Checks a key that names a Java class: those in `known` do what is built in here, others cannot run, and a cluster must not start
 * without the protection that they gave. `instead` ends the sentence with the remedy.
 */
export function javaClass(known: readonly string[], instead: string): (value: string) => string | undefined {
  return (value) =>
    value === "" || known.includes(value) ? undefined : `the Java class ${value} cannot be loaded; ${instead}`;
}
