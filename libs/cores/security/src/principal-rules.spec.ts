import { PrincipalRulesError, principalOf, readPrincipalRules } from "./principal-rules";

// The rules and names of Kafka's own tests, with the same results.
it.each([
  ["CN=Duke,OU=ServiceUsers,O=Org,C=US", "duke"],
  ["CN=Duke,OU=SME,O=mycp,L=Fulton,ST=MD,C=US", "duke@sme"],
  ["cn=duke,ou=sme,dc=mycp,dc=com", "DUKE@SME"],
  ["cN=duke,OU=JavaSoft,O=Sun Microsystems", "DUKE"],
  ["OU=JavaSoft,O=Sun Microsystems,C=US", "OU=JavaSoft,O=Sun Microsystems,C=US"],
])("%s is %s", (name, user) => {
  const rules = readPrincipalRules(
    [
      "RULE:^CN=(.*?),OU=ServiceUsers.*$/$1/L",
      "RULE:^CN=(.*?),OU=(.*?),O=(.*?),L=(.*?),ST=(.*?),C=(.*?)$/$1@$2/L",
      "RULE:^cn=(.*?),ou=(.*?),dc=(.*?),dc=(.*?)$/$1@$2/U",
      "RULE:^.*[Cc][Nn]=([a-zA-Z0-9.]*).*$/$1/U",
      "DEFAULT",
    ].join(", "),
  );
  expect(principalOf(name, rules)).toBe(user);
});

it("an escaped comma in a name", () => {
  const rules = readPrincipalRules(String.raw`RULE:^CN=((\\, *|\w)+)(,.*|$)/$1/,DEFAULT`);
  expect(principalOf(String.raw`CN=Tkac\, Adam,OU=ITZ,DC=geodis,DC=cz`, rules)).toBe(String.raw`Tkac\, Adam`);
});

it.each([
  ["", 0],
  [",   , , ,      , , ,   ", 0],
  ["  RULE:// ,  DEFAULT  ", 2],
  ["  RULE:([A-Z]*)/$1/U   ,RULE:([a-z]+)/$1/,   DEFAULT  ", 3],
  [String.raw`RULE:\**\/+/*/L,RULE:\/*\**/**/`, 2],
  [String.raw`RULE:,RULE:,/,RULE:,\//U,RULE:,/RULE:,/,RULE:,RULE:,/L,RULE:,/L,RULE:, DEFAULT, /DEFAULT/,DEFAULT`, 5],
])("splits %s", (text, count) => {
  expect(readPrincipalRules(text)).toHaveLength(count);
});

it.each([
  "default",
  "DEFAUL",
  "DEFAULT/L",
  "RULE:CN=(.*?),OU=ServiceUsers.*/$1",
  "rule:^CN=(.*?),OU=ServiceUsers.*$/$1/",
  "RULE:^CN=(.*?),OU=ServiceUsers.*$/$1/L/U",
  "RULE:^CN=(.*?),OU=ServiceUsers.*$/LU",
  "RULE:(/$1/",
])("refuses %s", (text) => {
  expect(() => readPrincipalRules(text)).toThrow(PrincipalRulesError);
});

it.each([
  ["RULE:^(a)(b)$/$2$1/", "ab", "ba"],
  ["RULE:^(a)b$/$12/", "ab", "a2"],
  ["RULE:^(a)b$/$1@$4/", "ab", "a@$4"],
  [String.raw`RULE:^(a)b$/\$1\/x/`, "ab", "$1/x"],
  ["RULE:^CN=(x)?y$/<$1>/", "CN=y", "<>"],
  ["RULE:a/b/", "xa", undefined],
  ["RULE:(?i)^cn=(.*)$/$1/", "CN=Bob", "Bob"],
])("%s makes of %s: %s", (rules, name, user) => {
  expect(principalOf(name, readPrincipalRules(rules))).toBe(user);
});

// `npm run verify -- java-comparison` checks these constructs, and generated ones, against Kafka's SslPrincipalMapper.
it.each([
  ["RULE:^CN=(?<user>[^,]+),O=Shop$/${user}/", "CN=alice,O=Shop", "alice"],
  [String.raw`RULE:\ACN=(\p{Alpha}++)\Q.*\E\z/$1/`, "CN=ab.*", "ab"],
  ["RULE:CN=([a-z&&[^b]]+)/$1/", "CN=ab", undefined],
  ["RULE:CN=([a[0-9]]+)/$1/", "CN=a1", "a1"],
  ["RULE:(?i:cn)=(a)/$1/", "Cn=A", undefined],
  ["RULE:(?i)cn=(ä)/$1/", "CN=Ä", undefined],
  ["RULE:(?iu)cn=(ä)/$1/", "CN=Ä", "Ä"],
  ["RULE:(?:CN=([a-z]+),?|O=[a-z]+,?)+/$1/", "CN=ada,O=shop", "ada"],
  [String.raw`RULE:(x)?a\1/b/`, "a", undefined],
  ["RULE:(?>a|ab)c/x/", "abc", undefined],
  ["RULE:(?x) CN = (.+) # name/$1/", "CN=ada", "ada"],
  [String.raw`RULE:CN=(\S+)/$1/`, "CN=a\u00a0b", "a\u00a0b"],
  ["RULE:CN=([^[]+)/$1/", "CN=ada", "ada"],
])("%s maps %s to %s", (rules, name, user) => {
  expect(principalOf(name, readPrincipalRules(rules))).toBe(user);
});

it.each([
  ["RULE:CN=(.*)/${user}/", "no group (?<user>…)"],
  ["RULE:CN=.*/$1/", "no group for $1"],
  [String.raw`RULE:\p{InGreek}/a/`, String.raw`\p{InGreek} is not supported`],
  [String.raw`RULE:\X/a/`, "grapheme clusters"],
])("rejects %s with its cause", (rules, cause) => {
  expect(() => readPrincipalRules(rules)).toThrow(cause);
});

it("a rule that backtracks without end rejects the client and does not fall through to the next rule", () => {
  expect(() => principalOf("a".repeat(60), readPrincipalRules("RULE:(a+)+\\1b/x/,DEFAULT"))).toThrow("takes too long");
});
