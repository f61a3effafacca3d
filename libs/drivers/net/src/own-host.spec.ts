import { hostname } from "node:os";
import { endingsInKubernetes, isForeignHost, isOwnHost, namesInHostsFile } from "./own-host";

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
  ["shop-registry-1.shop_default:8081", true],
  ["registry.team-a", true],
  ["registry.dns.podman", true],
  ["Proxy.example:443", true],
  ["evil.xn--p1ai", false],
  ["evil-1.example", false],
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

it("reads a pod's namespace and its cluster's domain from resolv.conf", () => {
  const text = "nameserver 10.96.0.10\nsearch kafka.svc.k8s.example svc.k8s.example k8s.example\noptions ndots:5\n";
  expect(endingsInKubernetes(text)).toEqual([".kafka", ".kafka.svc.k8s.example", ".kafka.pod.k8s.example"]);
  expect(endingsInKubernetes("search corp.example\n")).toEqual([]);
});

describe("a request for an unknown name", () => {
  const isRejected = (socket: object, rule = {}) =>
    isForeignHost({ headers: { host: "registry.example:8081" }, socket }, rule);

  it.each(["127.0.0.1", "::ffff:127.0.0.1", "::1", "10.0.0.5"])(
    "is rejected at %s until it is listed",
    (localAddress) => {
      expect(isRejected({ localAddress })).toBe(true);
      expect(isRejected({ localAddress }, { names: ["registry.example"] })).toBe(false);
    },
  );

  it("is accepted beyond loopback if callers authenticate", () => {
    expect(isRejected({ localAddress: "10.0.0.5" }, { authenticates: true })).toBe(false);
    expect(isRejected({ localAddress: "10.0.0.5", authorized: true })).toBe(false);
    expect(isRejected({ localAddress: "127.0.0.1" }, { authenticates: true })).toBe(true);
  });
});
