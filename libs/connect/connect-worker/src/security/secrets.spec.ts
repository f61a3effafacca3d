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
  ["https://fn/run?code=abcdefghijklmnopq&lang=en", "https://fn/run?code=[hidden]&lang=en"],
  ["https://a/?x=1,https://b/?token=s3cret", "https://a/?x=1,https://b/?token=[hidden]"],
  ["https://chat/services/T01/B01/aZ3kQ9mPx2LrT7vBn4WcY8sD", "https://chat/services/T01/B01/[hidden]"],
  ["https://api/bot1234:AAHdqTcvCH1vGWJxfSeofSAs0K5PALDsaw/send", "https://api/[hidden]/send"],
  ["https://in/0b9c41de-7a52-4c1e-9f30-5d1c2a7e8b64", "https://in/[hidden]"],
  ["https://hooks.example/catch/12/abc/", "https://hooks.example/catch/12/[hidden]/"],
])("shows %s as %s", (value, shown) => expect(maskValue(value, false)).toBe(shown));

it.each([
  "https://api/v2/getCustomerOrders/order-line-items-v2?code=DE&since=2001-02-03T04%3A05%3A06Z",
  "https://api/${topic}?page_token=${offset}",
  "jdbc:mysql://db/shop?serverTimezone=America/Los_Angeles",
])("shows all of %s", (value) => expect(maskValue(value, false)).toBe(value));

it.each([
  ['{"user": "ann", "login": {"password": "s\\"3"}}', '{"user": "ann", "login": {"password": "[hidden]"}}'],
  [
    '{"tokens":["a"],"secret":{"value":"b"},"q":["c"]}',
    '{"tokens":["[hidden]"],"secret":{"value":"[hidden]"},"q":["c"]}',
  ],
  ["client_secret=s3cret&scope=all", "client_secret=[hidden]&scope=all"],
  ['<a><w:Password type="text">s3cret</w:Password></a>', '<a><w:Password type="text">[hidden]</w:Password></a>'],
])("shows the body %s as %s", (body, shown) =>
  expect(maskConfig({ "http.request.body": body }, new Set())).toEqual({ "http.request.body": shown }),
);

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
