import { parseClientFile } from "./client-file";

it.each([
  ["keeps backslashes for kcat", "sasl.password=a\\tb\\\r\nclient.id=x", "a\\tb\\"],
  ["trims for kcat", "\uFEFF# comment\n  sasl.password=  a b  \n", "a b"],
  ["removes the escapes that kcat removes", "sasl.password=a\\=b\\:c", "a=b:c"],
  ["reads as Java a file with a line that kcat rejects", "sasl.password = a\\tb", "a\tb"],
  ["reads as Java a file with a key of Java", "ssl.truststore.type=PEM\nsasl.password=a\\\\b", "a\\b"],
])("%s", (_name, text, password) => {
  expect(parseClientFile(text).get("sasl.password")).toBe(password);
});

it("reads as Java a file without keys of librdkafka", () => {
  expect(parseClientFile("client.id=a\\u0041").get("client.id")).toBe("aA");
});
