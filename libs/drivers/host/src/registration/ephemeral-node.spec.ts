import { loadConfig } from "@moldau/config";
import { withNodeId } from "./ephemeral-node";

const configOf = (role: string, keys: Record<string, string> = {}) =>
  withNodeId(loadConfig({ overrides: new Map(Object.entries(keys)) }), [role]);

it("gives each gateway without an id another one, and ports for the brokers", () => {
  const [one, other] = [configOf("gateway"), configOf("gateway", { "moldau.advertise": "sni" })];
  expect(one.number("node.id")).not.toBe(other.number("node.id"));
  expect([
    one.boolean("moldau.node.ephemeral"),
    one.string("moldau.advertise"),
    other.string("moldau.advertise"),
  ]).toEqual([true, "ports", "sni"]);
});

it("leaves a node with an id as it is", () => {
  expect([...configOf("gateway", { "node.id": "7" }).given()]).toEqual([["node.id", "7"]]);
});

it("never makes a node with data ephemeral", () => {
  expect(() => configOf("broker")).toThrow("node.id is not set");
  expect(() => configOf("controller", { "node.id": "1", "moldau.node.ephemeral": "true" })).toThrow("has data");
});
