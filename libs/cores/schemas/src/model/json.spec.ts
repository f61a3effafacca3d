import { read } from "./json";
import { schemaRequestJson } from "./schema";
import { configJson } from "./settings";

it("is as lenient as Jackson, and puts fields into the order of the topic", () => {
  const request = {
    unknown: 1,
    id: "7",
    version: null,
    schemaType: "",
    references: [],
    ruleSet: { domainRules: [{ disabled: "TRUE", mode: "write", name: "r" }] },
    metadata: { sensitive: ["b", "a", "b"], properties: { z: 1, "a\nb": true }, tags: { empty: [] } },
  };
  expect(JSON.stringify(read(schemaRequestJson, request))).toBe(
    JSON.stringify({
      metadata: { tags: { empty: [] }, properties: { "a\nb": "true", z: "1" }, sensitive: ["a", "b"] },
      ruleSet: { domainRules: [{ name: "r", kind: "TRANSFORM", mode: "WRITE", disabled: true }] },
      id: 7,
    }),
  );
});

it.each([
  [[], 400, "the body must be a JSON object"],
  [{ id: 2 ** 31 }, 400, "id must be an integer of 32 bits"],
  [{ metadata: { properties: { "a\nb": {} } } }, 400, "metadata.properties.a\nb must be a string"],
  [{ references: [{ name: "a", subject: "", version: 1 }] }, 42201, "references[0].subject must be given"],
  [
    { ruleSet: { domainRules: [{ kind: "x" }] } },
    42210,
    "ruleSet.domainRules[0].kind must be one of TRANSFORM, CONDITION",
  ],
])("rejects %j with %i", (request, code, message) => {
  expect(() => read(schemaRequestJson, request)).toThrow(expect.objectContaining({ code, message }));
});

it("rejects an unknown compatibility level with Confluent's message", () => {
  expect(() => read(configJson, { compatibilityLevel: "x" })).toThrow(
    /^Invalid compatibility level. Valid values are none/,
  );
});
