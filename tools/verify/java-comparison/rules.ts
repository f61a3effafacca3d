import * as fc from "fast-check";
import { principalOf, readPrincipalRules } from "@moldau/security";
import { type Oracle, outcomeOf } from "./oracle";
import { Tally } from "./tally";

const words = (text: string) => text.trim().split(/\s+/);

const atoms = words(String.raw`
  a b A = , . . ä ] } - \. \, \/ \\ \x61 \x{e4} \u0041 \0141 \t \cJ \Qa.\E \Q,\E \d \D \w \W \s \S \h \H \v \R ^ $ \A \z \Z \G
  [ab] [^,] [^a] [a-z] [A-Z] [à-ü] []a] [^]a] [a-] [\w-=] [a[0-9]] [^a[b]] [a-z&&[^b]] [\w&&\D] [^a-z&&b] [\Qa]\E] [\p{L}1] [\\,]
  \p{Alpha} \p{Lower} \P{Upper} \p{Alnum} \p{Punct} \p{Graph} \p{Print} \p{Blank} \p{Cntrl} \p{XDigit} \p{Space} \p{ASCII} \pL \p{Lu} \p{IsLl}
  \p{IsAlphabetic} \p{IsLatin} \p{sc=Cyrillic} \p{gc=Nd} \p{IsLetter} \p{IsPunctuation} \p{IsLowercase} \p{javaLowerCase} \p{javaLetterOrDigit}`);
const quantifiers = ["", "", "", "", "", ...words("* + ? *? +? ?? *+ ++ ?+ {2} {1,2} {0,}? {1,}+")];
const flags = ["", "", "", "", "", "", ...words("(?i) (?iu) (?U) (?s) (?m) (?d) (?-i) (?x)")];

/** Rules as people write them, and one for each construct that is not supported. */
const written = words(String.raw`
  RULE:^CN=(.*?),OU=(.*?),.*$/$1@$2/L,DEFAULT RULE:^CN=(?<user>[^,]+),.*$/${"$"}{user}/U RULE:^.*[Cc][Nn]=([a-zA-Z0-9.]*).*$/$1/
  RULE:^CN=((\\,\x20*|\w)+)(,.*|$)/$1/ RULE:(?:CN=([^,]+),?|\w+=[^,]+,?)+/$1/ RULE:.*(?<=CN=)([^,]*+).*/$1/ RULE:(?i)^cn=(.)(.*?)\2?,.*/$2$1$12$4/
  RULE:CN=(?<a>.)\k<a>?.*/$0\$\//  RULE:.*/x/ RULE:(x)?C\1?N.*/<$1>/ RULE:\p{InBasicLatin}+/x/ RULE:\X+/x/`);
const writtenNames = [
  "CN=ada,OU=Shop,O=Example",
  String.raw`CN=Weber\, Ada,OU=a,C=DE`,
  "O=x,CN=Jörg",
  "cn=aab,o=İß",
  "CN=😀,OU=a,O=b",
];

function patterns(hasBoundaries: boolean): fc.Arbitrary<string> {
  const leaf = fc.constantFrom(...atoms, ...(hasBoundaries ? ["\\b", "\\B"] : []));
  const joined = (...parts: fc.Arbitrary<string>[]) => fc.tuple(...parts).map((each) => each.join(""));
  const piece = (atom: fc.Arbitrary<string>) =>
    joined(fc.constantFrom(...flags), atom, fc.constantFrom(...quantifiers));
  const choice = (atom: fc.Arbitrary<string>) => {
    const sequence = fc.array(piece(atom), { minLength: 1, maxLength: 2 }).map((pieces) => pieces.join(""));
    return fc.array(sequence, { minLength: 1, maxLength: 2 }).map((sequences) => sequences.join("|"));
  };
  // The length of a lookbehind overflows in Java if it has no upper bound, and the result is then arbitrary.
  const bounded = joined(leaf, fc.constantFrom("", "?", "{1,2}"), leaf);
  const group = fc.oneof(
    {
      weight: 4,
      arbitrary: joined(fc.constantFrom(...words("( ( ( (?: (?> (?i: (?= (?!")), choice(leaf), fc.constant(")")),
    },
    joined(fc.constantFrom("(?<=", "(?<!"), bounded, fc.constant(")")),
  );
  return joined(
    fc.constantFrom("", "", ".*?"),
    choice(fc.oneof(leaf, group)),
    fc.constantFrom("", ".*", "(.*)", "\\1.*"),
  );
}

export async function compareRules(
  java: Oracle,
  { seed, count, javaVersion }: { seed: number; count: number; javaVersion: number },
): Promise<Tally> {
  const tally = new Tally("principal rules");
  const names = fc.string({ unit: fc.constantFrom(..."aaabbAB1=,.- \\äÄж\n\r\u00a0"), maxLength: 5 });
  // Since Java 19, \b agrees with \w. Moldau follows that.
  const rule = fc
    .tuple(patterns(javaVersion >= 19), fc.constantFrom("<$0>", "x"), fc.constantFrom("", "", "L", "U"))
    .map(([pattern, plain, letters]) => `RULE:${pattern}/${/\((?!\?)/.test(pattern) ? "<$1|$0>" : plain}/${letters}`);
  const generated = await fc.sample(fc.tuple(rule, fc.array(names, { minLength: 12, maxLength: 12 })), {
    seed,
    numRuns: count,
  });
  for (const [rules, inputs] of [...written.map((each) => [each, writtenNames] as const), ...generated]) {
    const moldau = await outcomeOf(() => {
      const read = readPrincipalRules(rules);
      return inputs.map((name) => principalOf(name, read)).map((user) => (user === undefined ? "none" : `=${user}`));
    });
    tally.add(`${rules} ${JSON.stringify(inputs)}`, {
      java: await java.request("principals", rules, ...inputs),
      moldau,
    });
  }
  return tally;
}
