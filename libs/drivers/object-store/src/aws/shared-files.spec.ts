import { parseSharedFile } from "./shared-files";

const parse = (text: string) =>
  Object.fromEntries([...parseSharedFile(text, "f")].map(([name, section]) => [name, Object.fromEntries(section)]));

it("reads comments, nested settings, quoted names and the line ends of Windows", () => {
  const lines = [
    "\ufeffAWS_ACCESS_KEY_ID=before",
    "[default] ; comment",
    "  region = a # comment",
    "  secret=#b;c==",
    "# ignored = 1",
    '[ profile  "my team" ]# comment',
    "s3 =",
    "\taddressing_style = path",
    "region: d",
    "[default]",
    "more = e",
  ];
  expect(parse(lines.join("\r\n"))).toEqual({
    "": { aws_access_key_id: "before" },
    default: { region: "a", secret: "#b;c==", more: "e" },
    "profile my team": { s3: "", "s3.addressing_style": "path", region: "d" },
  });
});

it("does not give the keys below a broken heading to the profile above it", () => {
  expect(() => parse("[default]\nkey = 1\n[prod\nkey = 2")).toThrow("line 3 of f");
});
