import { formatProperties, parseProperties } from "./properties";

it("writes values that are read as they were", () => {
  const settings: [string, string][] = [
    ["log.dirs", "C:\\Users\\ada, /b"],
    ["a b=c", "x\ny = #"],
  ];
  expect(parseProperties(formatProperties(settings)).map(({ key, value }) => [key, value])).toEqual(settings);
});

it("parses a properties file like Java", () => {
  const text = [
    "# comment",
    "! too",
    "a=1",
    "b : two words ",
    "c\\=d=\\t",
    "long=one,\\",
    "   two",
    "empty",
    "u=\\u0041",
  ];
  expect(parseProperties(text.join("\r\n")).map(({ key, value }) => [key, value])).toEqual([
    ["a", "1"],
    ["b", "two words "],
    ["c=d", "\t"],
    ["long", "one,two"],
    ["empty", ""],
    ["u", "A"],
  ]);
});

it("properties follow Java's rules", () => {
  const text =
    "! comment\r\na.b = c d \\\n     e\n  key:value\n\nspaced value here\nempty=\nesc\\=aped=\\u010d\\t!\nlone\n";
  expect(parseProperties(text)).toEqual([
    { key: "a.b", value: "c d e", line: 2 },
    { key: "key", value: "value", line: 4 },
    { key: "spaced", value: "value here", line: 6 },
    { key: "empty", value: "", line: 7 },
    { key: "esc=aped", value: "č\t!", line: 8 },
    { key: "lone", value: "", line: 9 },
  ]);
});

it.each([" leading", "a\rb\tc", "/home/Müller/Ада", "\u00a0x", "😀"])(
  "writes %j in ASCII and reads it back",
  (text) => {
    const written = formatProperties([[text, text]]);
    expect(written).toMatch(/^[ -~]+\n$/);
    expect(parseProperties(written)).toEqual([{ key: text, value: text, line: 1 }]);
  },
);
