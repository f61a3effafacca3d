import { parseJdbcUrl } from "./jdbc-url";

it.each([
  [
    "jdbc:postgresql://db/shop?user=a&password=p%26w",
    { servers: [{ host: "db", port: 5432 }], user: "a", password: "p&w", tlsMode: "prefer" },
  ],
  [
    "jdbc:postgresql://[::1]:1/shop?ssl=true&currentSchema=s",
    { servers: [{ host: "::1", port: 1 }], tlsMode: "verify-full", currentSchema: "s" },
  ],
  [
    "jdbc:mysql://db/shop?useSSL=false&useUnicode=true",
    { servers: [{ port: 3306 }], tlsMode: "disable", unusedParameters: ["useUnicode"] },
  ],
  ["jdbc:mysql://db/shop?serverTimezone=UTC", { unusedParameters: ["serverTimezone"] }],
  ["jdbc:mysql://db/shop?sslMode=VERIFY_IDENTITY", { tlsMode: "verify-full" }],
  [
    "jdbc:mariadb://db/shop?useSsl=true&serverSslCert=ca.pem",
    { dialect: "mysql", tlsMode: "verify-full", tlsFiles: { trustStore: { path: "ca.pem" } } },
  ],
  [
    "jdbc:mysql://db/shop?clientCertificateKeyStoreUrl=file:own.jks&clientCertificateKeyStorePassword=p",
    { tlsFiles: { keyStore: { path: "own.jks", password: "p" } }, unusedParameters: [] },
  ],
  ["jdbc:postgresql://db:1/", { database: "" }],
  ["jdbc:postgresql:shop", { servers: [{ host: "localhost" }], database: "shop" }],
  [
    "jdbc:postgresql://a:1,b/shop?targetServerType=primary",
    { servers: [{ port: 1 }, { host: "b" }], needsPrimary: true },
  ],
  ["jdbc:aws-wrapper:postgresql://db/shop?options=-c%20search_path=s", { currentSchema: "s" }],
  [
    "jdbc:mysql://db?password=a#b@c&zeroDateTimeBehavior=convertToNull",
    { database: "", password: "a#b@c", readsZeroDatesAsNull: true },
  ],
  [
    "jdbc:mysql:loadbalance://u:p%3A:@(host=a,port=1),address=(host=b)(port=2)/shop",
    {
      user: "u",
      password: "p::",
      servers: [
        { host: "a", port: 1 },
        { host: "b", port: 2 },
      ],
    },
  ],
])("parses %s", (url, expected) => {
  expect(parseJdbcUrl(url)).toMatchObject(expected);
});

it.each([
  ["jdbc:oracle:thin:a/secret@db", "must start with"],
  ["jdbc:postgresql://a:port/shop?password=secret", "must have the form"],
  ["jdbc:mysql://db/shop?sslfactoryarg=secret", "not supported"],
  ["jdbc:postgresql://db/shop?options=-c%20role=other&password=secret", "would change the data"],
  ["jdbc:mysql://db/shop?serverTimezone=Asia/Shanghai", "Set db.timezone"],
])("rejects %s without repeating the password", (url, message) => {
  expect(() => parseJdbcUrl(url)).toThrow(message);
  expect(() => parseJdbcUrl(url)).not.toThrow("secret");
});
