import { hostname } from "node:os";
import { isForeignHost, isOwnHost, namesInHostsFile } from "./own-host";

it.each([
  ["localhost:9644", true],
  ["127.0.0.1:9644", true],
  ["[::1]:9644", true],
  ["moldau", true],
  ["", true],
  ["host.docker.internal:8081", true],
  ["kafka.localhost", true],
  ["broker.streams.svc:9644", true],
  ["broker-0.broker.streams.svc.cluster.local.:9644", true],
  ["Proxy.example:443", true],
  ["evil.example:9644", false],
  ["127.0.0.1.evil.example", false],
  ["localhost.evil.example", false],
  ["proxy.example.evil.example", false],
  ["internal.evil", false],
])("%s can be this machine: %s", (host, expected) => {
  expect(isOwnHost(host, ["proxy.example"])).toBe(expected);
});

it("the machine's name is its own, but not every name that begins with it", () => {
  expect([isOwnHost(hostname()), isOwnHost(`${hostname()}.evil.example`)]).toEqual([true, false]);
});

it("reads the names of a hosts file", () => {
  const text = "# 10.0.0.1 old.example\r\n127.0.1.1\tBuild-7.example.com build-7 # this machine\r\n\r\n";
  expect(namesInHostsFile(text)).toEqual(["build-7.example.com", "build-7"]);
});

describe("a request for an unknown name", () => {
  const host = "registry.example:8081";
  const isRejected = (localAddress: string, headers: object, rule = { names: [] as string[], isComplete: false }) =>
    isForeignHost({ headers: { host, ...headers }, socket: { localAddress } }, rule);

  it.each(["127.0.0.1", "::ffff:127.0.0.1", "::1"])("is rejected at %s", (address) => {
    expect(isRejected(address, {})).toBe(true);
  });

  it.each([
    ["a program", {}],
    ["a web UI that proxies the server", { origin: `http://${host}`, referer: `http://${host}/ui` }],
  ])("is rejected beyond loopback only once the names are listed, from %s", (_, headers) => {
    expect(isRejected("10.0.0.5", headers)).toBe(false);
    expect(isRejected("10.0.0.5", headers, { names: ["other.example"], isComplete: true })).toBe(true);
    expect(isRejected("10.0.0.5", headers, { names: ["registry.example"], isComplete: true })).toBe(false);
  });
});
