import { Serdes } from "../serdes/serdes";
import { Harness, strings } from "../testing/harness";
import { StreamsBuilder } from "./streams-builder";

const sizeOf = (_key: string, value: string): "long" | "short" => (value.length > 3 ? "long" : "short");

it("groups and joins by a union of strings", () => {
  const builder = new StreamsBuilder();
  const words = builder.stream("in", strings);
  const labels = builder.table("labels", { name: "labels", ...strings });
  words
    .groupBy(sizeOf, strings)
    .count({ name: "sizes" })
    .toStream()
    .join(labels, (count, label) => `${count} ${label}`)
    .to("out", strings);
  const harness = new Harness(builder);
  harness.pipe("labels", "long", "L", 1);
  harness.pipe("in", "k", "word", 2);
  expect(harness.output()).toEqual(["long=1 L@2"]);
});

it("rejects a key of another type when it compiles, and an undefined key when it runs", () => {
  const builder = new StreamsBuilder();
  const words = builder.stream("in", strings);
  // The compiler cannot know whether a filter has removed the undefined keys.
  words.groupBy((_key, value) => value.at(9), strings).count({ name: "tenth" });
  // @ts-expect-error The keys of the table are numbers.
  words.join(builder.table("numbers", { name: "numbers", key: Serdes.int }), () => "");
  expect(() => new Harness(builder).pipe("in", "k", "word", 1)).toThrow("the key is undefined");
});
