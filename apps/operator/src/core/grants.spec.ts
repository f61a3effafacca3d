import { objectionTo, standingOf } from "./grants";

it.each([
  ["topic", "ad-clicks", true],
  ["topic", "dlq.ad-mail", true],
  ["user", "CN=ad-server", true],
  ["topic", "a", false],
  ["topic", "*", false],
  ["topic", "dlq.", false],
  ["group", "dlq.ad-mail", false],
  ["user", "admin", false],
  ["cluster", "ad", false],
  ["connector", "ad-sink", false],
  ["sql", "ad-views", false],
] as const)("the prefix ad grants the %s %s: %s", (type, name, isGranted) => {
  expect(objectionTo({ type, name }, { prefixes: ["ad"] }, ["User:admin"]) === undefined).toBe(isGranted);
});

describe("with a selector", () => {
  const settings = {
    namespaces: { bank: { prefixes: ["money", "fin_"] }, platform: { prefixes: [""] } },
    namespaceSelector: {
      matchLabels: { kafka: "yes" },
      matchExpressions: [{ key: "tier", operator: "NotIn", values: ["test"] }],
    },
    selected: { tenant: true },
  } as const;
  const standing = (name: string, labels?: Record<string, string>) => {
    const metadata = { name, labels, uid: "1", resourceVersion: "1", creationTimestamp: "" };
    return standingOf(name, labels && { apiVersion: "v1", kind: "Namespace", metadata }, settings);
  };

  it("gives a selected namespace its name as a prefix, and a listed one its own grant", () => {
    expect(standing("shop", { kafka: "yes" })).toEqual({
      state: "served",
      grant: { prefixes: ["shop."], tenant: true },
    });
    expect(standing("bank", {})).toEqual({ state: "served", grant: settings.namespaces.bank });
    expect(standing("shop").state).toBe("deleted");
  });

  it.each([
    ["shop", {}],
    ["constructor", {}],
    ["shop", { kafka: "yes", tier: "test" }],
    ["money-eu", { kafka: "yes" }],
    ["fin", { kafka: "yes" }],
    ["dlq", { kafka: "yes" }],
  ])("ignores %s with %j", (name, labels) => expect(standing(name, labels).state).toBe("ignored"));
});
