import { misspelledKey } from "./misspelled-key";

const known = [
  "authorizer.class.name",
  "broker.id",
  "group.min.size",
  "port",
  "super.users",
  "sasl.mechanism",
  "sasl.mechanisms",
];

it.each([
  ["authoriser.class.name", "authorizer.class.name"],
  ["authorisor.class.name", "authorizer.class.name"],
  ["authoriser.clas.name", "authorizer.class.name"],
  ["Authorizer_Class-Name", "authorizer.class.name"],
  ["authoriser.classname", "authorizer.class.name"],
  ["super.user", "super.users"],
  ["super.usres", "super.users"],
  ["sasl.mechanisms", undefined],
  ["group.max.size", undefined],
  ["broker.ip", undefined],
  ["sort", undefined],
  ["plugin.super.users", undefined],
])("%s is a misspelling of %s", (key, meant) => {
  expect(misspelledKey(key, known)).toBe(meant);
});
