import { maskConfig, maskValue, unmaskConfig } from "./secrets";

it.each([
  [
    "jdbc:postgresql://db/shop?user=ann&password=s3cret&ssl=true",
    "jdbc:postgresql://db/shop?user=ann&password=[hidden]&ssl=true",
  ],
  ["https://ann:s3@cret@search:9200,https://token@other", "https://ann:[hidden]@search:9200,https://[hidden]@other"],
  ["https://api/v1?api_key=s3cret#top", "https://api/v1?api_key=[hidden]#top"],
  ["mysql://ann:${file:/run/db:password}@db", "mysql://ann:${file:/run/db:password}@db"],
  ["https://api/users/ann@example.com", "https://api/users/ann@example.com"],
])("shows %s as %s", (value, shown) => expect(maskValue(value, false)).toBe(shown));

it("shows the reference in a password, but no other text", () => {
  expect(["${env:DB}", "x${env:DB}", "s3cret"].map((value) => maskValue(value, true))).toEqual([
    "${env:DB}",
    "[hidden]",
    "[hidden]",
  ]);
});

describe("a masked configuration that is sent back", () => {
  const stored = { "database.hostname": "db", "database.password": "s3cret", url: "https://a:b@c", "tasks.max": "1" };
  const secretKeys = new Set(["database.password"]);
  const send = (changes: object) => unmaskConfig({ ...maskConfig(stored, secretKeys), ...changes }, stored, secretKeys);

  it("keeps the stored secrets", () => {
    expect(send({ "tasks.max": "2" })).toMatchObject({ config: { ...stored, "tasks.max": "2" } });
    expect(send({ "database.password": "new" })).toMatchObject({ config: { ...stored, "database.password": "new" } });
  });

  it.each([
    { "database.hostname": "other" },
    { "database.sslmode": "disable" },
    { "connector.class": "Other" },
    { mirror: "http://other" },
  ])("needs the secrets again with %j", (changes) =>
    expect(send(changes).problem?.message).toContain("Send the value of database.password and url again"),
  );

  it("does not store the mask as a secret", () => {
    expect(send({ url: "https://a:[hidden]@other" }).problem?.key).toBe("url");
    expect(unmaskConfig({ password: "[hidden]" }, {}, new Set()).problem?.key).toBe("password");
  });
});
