const reasons: readonly (readonly [RegExp, string])[] = [
  [/ \(message\)$/, "no probe causes a text with a name in this field"],
];

/** Why the probes cannot notice an omission; undefined if they must. */
export function whyUnnoticed(title: string): string | undefined {
  return reasons.find(([pattern]) => pattern.test(title))?.[1];
}
