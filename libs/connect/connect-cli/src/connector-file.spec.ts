import { parseConnectorFile } from "./connector-file";

const config = { name: "orders", "connector.class": "Copy", "tasks.max": "2", topics: "a,b", pin: "007" };

it.each([
  ["keys.json", `\uFEFF${JSON.stringify(config, undefined, "\t")}`],
  ["body.json", JSON.stringify({ name: "orders", config: { ...config, name: undefined, "tasks.max": 2 } })],
  ["-", "name=orders\r\nconnector.class=Copy \r\ntasks.max=2\r\ntopics=a,b\r\npin=007"],
  ["keys.yaml", "name: orders\nconnector.class: Copy\ntasks.max: 2\ntopics: [a, b]\npin: 007"],
  [
    "strimzi.yaml",
    "kind: KafkaConnector\nmetadata: {name: orders}\nspec: {class: Copy, tasksMax: 2, config: {topics: 'a,b', pin: 007}}",
  ],
])("reads %s", async (path, text) => expect((await parseConnectorFile(path, text)).config).toEqual(config));

it.each([
  ['{"password": "s3cret" "a": 1}', /^c\.json: (?![^]*s3cret).*line 1/],
  ['{"a": {"b": 1}}', /the value of a must be text/],
  ["[]", /must contain the keys of a connector/],
])("rejects %s", (text, message) => expect(parseConnectorFile("c.json", text)).rejects.toThrow(message));

it("accepts repeated comment keys and CR, and names what does not belong in a file", async () => {
  const parse = (text: string) => parseConnectorFile("c.json", text);
  expect((await parse('{\r"_comment": "1",\r"_comment": "2",\r"a": 1\r}')).config).toMatchObject({ a: "1" });
  await expect(parse('{"a": 1, "a": 2}')).rejects.toThrow("unique");
  await expect(parse('```json\n{"a": 1}\n```')).rejects.toThrow("remove the lines");
});
