// The expected results are those of PostgreSQL 18 with the locale C.UTF-8.
import { evaluate, examples, scopeOf } from "../../testing/evaluate";

const ksql = scopeOf("t STRING");
const standard = { ...ksql, environment: { ...ksql.environment, isStandard: true, isStrict: true, isView: true } };
const stored = { ...standard, environment: { ...standard.environment, hasLenientTypes: true } };
const ROW = ["Ünï 😀b"];

it.each(
  examples(String.raw`
    REGEXP_REPLACE(t, '\W', '', 'g') ==> Ünïb
    REGEXP_REPLACE(t, '[^\Wn]', '.', 'g') ==> .n. 😀.
    REGEXP_REPLACE(t, '[[:upper:][:space:][:punct:]]', '', 'g') ==> nïb
    REGEXP_REPLACE(t, '[à-ü]', '.', 'gi') ==> .n. 😀b
    REGEXP_REPLACE('😀b', 'x*', '-', 'g') ==> -😀-b-
    REGEXP_REPLACE('a]-\', '[]\\-]', '', 'g') ==> a
    REGEXP_REPLACE('Abc', 'A|Ab', '-') ==> -c
    REGEXP_REPLACE('Abc', '(A|Ab)(.*)', '\2,\1') ==> c,Ab
    REGEXP_REPLACE('http://www.a.b', '^(https?://)?(www\.)?(.*)$', '\3') ==> a.b
    REGEXP_REPLACE('abab', '(a|b)*', '[\1]') ==> [b]
    REGEXP_REPLACE('<a><b>', '<.*?>', '-', 'g') ==> --
    REGEXP_REPLACE('x (a) (b) y', '\s*\(.*?\)', '') ==> x y
    REGEXP_REPLACE('abc01234xyz', '(.*?)(\d+)(.*)', '[\1|\2|\3]') ==> [abc|0|]1234xyz
    REGEXP_SPLIT_TO_ARRAY('the ü', '\s*') ==> {t,h,e,ü}
    REGEXP_SPLIT_TO_ARRAY(t, '\W+') ==> {Ünï,b}
    TEXTREGEXEQ(t, '^\w+ ') AND TEXTICREGEXEQ(t, '\AüNÏ') AND TEXTREGEXEQ(t, '(?i)B\Z') ==> true
    TEXTREGEXEQ('_', SIMILAR_TO_ESCAPE('[[:digit:]_]')) ==> true`),
)("computes %s", (text, expected) => {
  expect(evaluate(`(${text})::TEXT`, standard, ROW)).toBe(`${expected}: STRING`);
});

it.each(String.raw`\bx \yx \pL (a)\1 (?=a) [[:none:]] [[.a.]] [a (a a) *a a{3,2} [b-a]`.split(" "))(
  "rejects the pattern %s with the statement",
  (pattern) => {
    const call = `REGEXP_REPLACE(t, '${pattern}', '')`;
    expect(() => evaluate(call, standard, ROW)).toThrow("is not a supported regular expression: ");
  },
);

it("keeps Java's patterns in a stored query and in ksqlDB's dialect", () => {
  const text = String.raw`REGEXP_REPLACE(t, '\W+', '') || REGEXP_REPLACE('Ab', 'A|Ab', '')`;
  expect([evaluate(text, stored, ROW), evaluate(text, ksql, ROW)]).toEqual(["nï 😀bb: STRING", "nbb: STRING"]);
});
