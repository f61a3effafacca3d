import { embeddedSecrets, possibleSecrets } from "./config-secrets";

it.each([
  "https://ann:s3cret@db",
  "https://s3cret@db",
  "https://api/?sig=s3cret&page=1",
  "https://hooks.example/catch/s3cret",
  "Server=db; Pwd=s3cret;Port=1",
  'Module required password="s3cret";',
])("finds the secret in %s", (value) => {
  for (const find of [embeddedSecrets, possibleSecrets]) expect(find({ target: value })).toEqual(["s3cret"]);
});

it("finds a password that is not escaped for its URL", () => {
  expect(embeddedSecrets({ url: "pg://ann:s3#c?ret@db" })).toEqual(["s3#c?ret"]);
});

it("takes no ordinary value for a certain secret", () => {
  expect(embeddedSecrets({ query: "SELECT 1 WHERE key=5", url: "https://api/?token=${offset}" })).toEqual([]);
});

it("lists possible secrets before those that they contain", () => {
  const config = { "key.converter": "Json", "db.pass": "a", "credentials.json": "abc", options: "x=1; token=ab" };
  expect(possibleSecrets(config)).toEqual(["abc", "ab", "a"]);
});
