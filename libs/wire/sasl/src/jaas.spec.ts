import { plainAccounts, readJaas, readJaasFile } from "./jaas";

const plain = "org.apache.kafka.common.security.plain.PlainLoginModule";

it("reads the accounts that people paste", () => {
  const module = readJaas(
    `${plain} required username="admin" password="a;b" user_admin="a;b" user_alice='al"ice' user_="x";`,
  );
  expect(module.className).toBe(plain);
  expect(module.options.get("username")).toBe("admin");
  expect([...plainAccounts(module)]).toEqual([
    ["admin", "a;b"],
    ["alice", 'al"ice'],
  ]);
});

it("reads values over several lines, without quotes, and with escaped characters", () => {
  const { options } = readJaas(`${plain} Required // the accounts
    user_a=secret-1.2 /* not
    this */ "user_b c" = "\\"\\\\\\101\\n" user_ü="ö";`);
  expect([...options]).toEqual([
    ["user_a", "secret-1.2"],
    ["user_b c", '"\\A\n'],
    ["user_ü", "ö"],
  ]);
});

it("reads files with sections, also for single listeners", () => {
  const sections = readJaasFile(`
    KafkaServer { ${plain} required user_a="1"; org.apache.kafka.common.security.scram.ScramLoginModule required; };
    external.KafkaServer { ${plain} required user_b="2"; };
    Client {};
  `);
  expect([...sections.keys()]).toEqual(["KafkaServer", "external.KafkaServer", "Client"]);
  expect(sections.get("KafkaServer")).toHaveLength(2);
  expect(plainAccounts(sections.get("external.KafkaServer")![0]!).get("b")).toBe("2");
});

// The cases of Kafka's JaasContextTest, and some of our own.
it.each([
  ["", /line 1: expected a login module's class/],
  ["  required user_a=hidden;", /expected `required` after/],
  ["a.B user_a=hidden;", /expected `required` after/],
  ["a.B required user_a;", /expected = after user_a/],
  ["a.B required user_a=well hidden;", /expected = after the word that follows the value of user_a/],
  ['a.B required user_a="hidden"', /expected a semicolon at the end/],
  ["a.B required\nuser_a=3;", /line 2: expected a value for user_a, in quotes/],
  ["a.B { user_a=hidden;", /expected `required` after/],
  ["a.B required user_a='hidden", /in quotes/],
  ["a.B required; a.C required;", /one login module only/],
])("says what is wrong with %j, but none of its values", (text, reason) => {
  expect(() => readJaas(text)).toThrow(reason);
  expect(() => readJaas(text)).not.toThrow(/hidden/);
});

it("a file's section needs its semicolon", () => {
  expect(() => readJaasFile("KafkaServer { }")).toThrow("line 1: expected a semicolon after the section KafkaServer");
});
