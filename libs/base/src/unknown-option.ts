// Finds an option that a library function does not have. Plain JavaScript has no compiler to report it, and a program whose
// option is ignored runs with the default that it meant to change.
import { namesOf } from "./fields";
import { nearestName } from "./nearest-name";

export interface OptionNames {
  /** The options, which a message suggests or lists. */
  readonly names: readonly string[];
  /** Further names that are accepted, but never suggested. */
  readonly accepted?: readonly string[] | undefined;
  /** What to do instead of a name from another library, such as "use delayMs". Any case and separators of the name match. */
  readonly remedies?: Readonly<Record<string, string>> | undefined;
}

/**
 * Returns "NAME is not an option; REMEDY" for the first unknown option, or undefined if there is none. Inherited fields count, and
 * the value undefined counts as absent. A class may have methods and getters for other purposes: they are never run, and are
 * reported only if they resemble an option.
 */
export function unknownOptionProblem(given: object, options: OptionNames): string | undefined {
  const { names, accepted = [] } = options;
  const fields = new Set<string>();
  for (const name in given) fields.add(name);
  for (const name of namesOf(given)) {
    if (names.includes(name) || accepted.includes(name)) continue;
    const isField = fields.has(name);
    if (isField && Reflect.get(given, name) === undefined) continue;
    const remedy = remedyFor(name, options);
    if (remedy !== undefined) return `${name} is not an option; ${remedy}`;
    if (!isField) continue;
    const near = nearestName(name, names) ?? names.find((each) => wordsOf(each) === wordsOf(name));
    return `${name} is not an option; ${near ? `did you mean ${near}?` : `the options are ${names.join(", ")}`}`;
  }
  return undefined;
}

function remedyFor(name: string, { names, remedies = {} }: OptionNames): string | undefined {
  const letters = lettersOf(name);
  const foreign = Object.keys(remedies).find((each) => lettersOf(each) === letters);
  if (foreign !== undefined) return remedies[foreign];
  const meant = names.find((each) => [letters, `${letters}ms`].includes(lettersOf(each)));
  return meant && `use ${meant}`;
}

function lettersOf(name: string): string {
  return name.replace(/[._-]/g, "").toLowerCase();
}

/** The words in a fixed order, because other libraries put "max" first. */
function wordsOf(name: string): string {
  const words = name.split(/[._-]|(?=[A-Z])/).map((word) => word.toLowerCase());
  return words.sort().join();
}
