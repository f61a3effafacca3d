import { integerLike, nullish, strictObject, Type } from "@moldau/validation";
import { validateBody, validateInput } from "./validate";

const topic = strictObject({ partitions: Type.Array(Type.Integer({ minimum: 0 })) });

it.each([
  [undefined, 422, "the request needs a JSON body"],
  [{ partitions: ["1"] }, 400, "partitions/0 must be integer"],
  [{ partitions: [-1] }, 422, "partitions/0 must be >= 0"],
  [{ partitions: [], name: "a" }, 422, "the request has the unknown field name; it takes partitions"],
])("rejects the body %j with %i", (body, code, message) => {
  expect(() => validateBody(topic, body)).toThrow(expect.objectContaining({ code, message }));
});

it("accepts no body if the schema is optional", () => {
  expect([validateBody(nullish(topic), undefined), validateBody(nullish(topic), null)]).toEqual([undefined, null]);
});

it("decodes a query, and rejects it with 400", () => {
  const page = Type.Object({ size: integerLike({ minimum: 1 }) });
  expect(validateInput(page, new URLSearchParams("size=5"))).toEqual({ size: 5 });
  expect(() => validateInput(page, new URLSearchParams("size=0"))).toThrow(expect.objectContaining({ code: 400 }));
});
