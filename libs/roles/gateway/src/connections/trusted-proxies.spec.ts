import { loadConfig } from "@moldau/config";
import { checkProxiedListeners, trustedProxies } from "./trusted-proxies";

const configOf = (addresses: string, listeners = "") =>
  loadConfig({
    overrides: new Map([
      ["moldau.proxy.protocol.addresses", addresses],
      ["moldau.proxy.protocol.listeners", listeners],
    ]),
  });

it("trusts the given ranges on the given listeners", () => {
  const config = configOf("10.0.0.0/24, 192.0.2.7, 2001:db8::/64", "external");
  const trusted = ["10.0.0.255", "192.0.2.7", "2001:db8::9"];
  const all = [...trusted, "10.0.1.0", "192.0.2.8", "2001:db9::9"];
  expect(all.filter((address) => trustedProxies(config, "EXTERNAL")!.includes(address))).toEqual(trusted);
  expect(trustedProxies(config, "INTERNAL")).toBeUndefined();
  expect(trustedProxies(configOf(""), "EXTERNAL")).toBeUndefined();
});

it.each(["lb.example.org", "10.0.0.0/33", "10.0.0.0/", "10.0.0/8"])("rejects %s", (range) => {
  expect(() => trustedProxies(configOf(range), "PLAINTEXT")).toThrow("neither an IP address nor a range");
});

it("rejects listeners on which the protocol would have no effect", () => {
  expect(() => checkProxiedListeners(configOf("", "PLAINTEXT"))).toThrow("needs the addresses");
  expect(() => checkProxiedListeners(configOf("10.0.0.1", "OTHER"))).toThrow("not one of the listeners");
});
