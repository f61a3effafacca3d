import { VolumesModel } from "./model";

const model = new VolumesModel();
model.topics.set("orders", { id: "a", values: ["1", "2"] });
model.foreignNames.add("stranger");
const compare = (topics: Record<string, string>) => () => model.compareTopics(new Map(Object.entries(topics)));

it("rejects a missing topic, a recreated one, and one of another history", () => {
  expect(compare({ orders: "a" })).not.toThrow();
  expect(compare({})).toThrow("orders has the id undefined");
  expect(compare({ orders: "b" })).toThrow("orders has the id b");
  expect(compare({ orders: "a", stranger: "c" })).toThrow("another history");
});

it.each([[["1"]], [["1", "2", "3"]], [["1", "x"]], [["1", "1", "2"]]])("rejects the values %j", (values) => {
  expect(() => model.compareValues("orders", ["1", "2"])).not.toThrow();
  expect(() => model.compareValues("orders", values)).toThrow("instead of [1,2]");
});
