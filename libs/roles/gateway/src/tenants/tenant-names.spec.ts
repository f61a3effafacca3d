import { topicNameProblem } from "@moldau/base";
import { CloseConnection } from "../requests/channel";
import { TenantNames } from "./tenant-names";

const names = new TenantNames("shop.");

it.each(["", ".", "..", "...", "!", "!.", "!a", "a", "shop.a", "a b", "__consumer_offsets"])(
  "keeps the topic name %j as valid as it is, and maps it back",
  (name) => {
    const full = names.fullTopic(name);
    expect(topicNameProblem(full) === undefined).toBe(topicNameProblem(name) === undefined);
    expect(names.localTopic(full)).toBe(name);
  },
);

it("owns only the topics that it can name", () => {
  const topics = ["shop.a", "shop.abc", "shop....", "shop.", "shop..", "shop...", "shop_a", "bank.shop.a"];
  expect(topics.filter((name) => names.namesTopic(name))).toEqual(["shop.a", "shop.abc", "shop...."]);
});

it.each([
  ["Topic 'shop.orders' already exists.", "Topic 'orders' already exists."],
  ["Missing: shop.a, shop.shop.b", "Missing: a, shop.b"],
  [
    "User:shop.bob and workshop.a are not of the tenant shop.",
    "User:shop.bob and workshop.a are not of the tenant shop.",
  ],
  ["The expression (?prefix=shop.)a( is invalid", "The expression a( is invalid"],
  [topicNameProblem(names.fullTopic(".."))!, topicNameProblem("..")!],
])("changes the message %j", (message, expected) => {
  expect(names.localMessage(message)).toBe(expected);
});

it("reports the length that the tenant's topics may have", () => {
  const message = names.localMessage(topicNameProblem(names.fullTopic("x".repeat(245)))!);
  expect(message).toMatch(/'x{245}' is longer than the max allowed length 244$/);
});

it("rejects a name that no longer fits into Kafka's strings", () => {
  expect(names.full("x".repeat(32_762))).toHaveLength(32_767);
  expect(() => names.full("é".repeat(16_382))).toThrow(CloseConnection);
});
