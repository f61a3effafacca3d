import { hostOf } from "@moldau/security";
import { anonymousAt, identityOf } from "./identity";

it.each([
  ["127.0.0.1", "127.0.0.1"],
  ["::1", "0:0:0:0:0:0:0:1"],
  ["::", "0:0:0:0:0:0:0:0"],
  ["2001:db8::8a2E:0370:7334", "2001:db8:0:0:0:8a2e:370:7334"],
  ["1:2:3:4:5:6:7:8", "1:2:3:4:5:6:7:8"],
  ["fe80::1%eth0", "fe80:0:0:0:0:0:0:1%eth0"],
  ["", ""],
])("%s is %s to Java, and so to ACLs", (address, host) => {
  expect(hostOf(address)).toBe(host);
});

it("ACLs name a principal with its type, and quotas without it", () => {
  expect(identityOf("alice", "::1")).toEqual({
    requester: { principal: "User:alice", host: "0:0:0:0:0:0:0:1" },
    user: "alice",
    byDelegationToken: false,
  });
  expect(anonymousAt("10.0.0.1").requester.principal).toBe("User:ANONYMOUS");
});
