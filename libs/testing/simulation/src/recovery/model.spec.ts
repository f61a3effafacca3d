import { ModelLog, ModelSchemas } from "./model";

const [old, last] = [
  { offset: 0, key: "k", value: "old" },
  { offset: 2, key: "k", value: "last" },
];

describe.each(["plain", "compacted"] as const)("a %s log", (topic) => {
  const log = Object.assign(new ModelLog(topic), { entries: [old, last] });

  it("accepts the committed records", () => {
    expect(() => log.compare(topic === "plain" ? [old, last] : [last])).not.toThrow();
  });

  it.each(
    Object.entries({
      missing: [old],
      invented: [old, { ...old, offset: 1 }, last],
      altered: [{ ...old, value: "other" }, last],
      repeated: [old, { ...old }, last],
    }),
  )("rejects a record that is %s", (_, read) => expect(() => log.compare(read)).toThrow(topic));
});

it("accepts only the assigned schemas, and a restore loses only those that were not uploaded", () => {
  const schemas = new ModelSchemas();
  schemas.add(0, "safe");
  schemas.noteSafe();
  schemas.add(1, "recent");
  const comparing =
    (...registered: string[]) =>
    () =>
      schemas.compare(new Map(registered.entries()));
  expect(comparing("safe")).toThrow("id 1");
  schemas.noteRestore();
  expect(comparing("safe")).not.toThrow();
  expect(comparing()).toThrow("id 0");
  expect(comparing("safe", "altered")).toThrow("id 1");
  expect(comparing("safe", "recent", "invented")).toThrow("id 2");
  expect(() => schemas.add(1, "repeated")).toThrow("id 1");
});
