import { proxyOf } from "./proxies";

it.each([
  ["https://a.example.org", "", true],
  ["https://a.example.org", "other, .EXAMPLE.org", false],
  ["https://badexample.org", "example.org", true],
  ["https://example.org", "*.example.org:443", false],
  ["https://example.org:9000", "example.org:443", true],
  ["https://10.1.2.3", "10.0.0.0/8", false],
  ["https://10.1.2.3", "2.3 10.0.0.0/99", true],
  ["https://[2001:db8::1]", "2001:db8::/32", false],
  ["https://example.org", "*", false],
  ["https://127.0.0.2", "", false],
  ["http://example.org", "", false],
])("%s with NO_PROXY=%s uses the proxy: %s", (url, NO_PROXY, expected) => {
  expect(proxyOf(new URL(url), { HTTPS_PROXY: "proxy:3128", NO_PROXY }) !== undefined).toBe(expected);
});
