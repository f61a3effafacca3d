// The format of ~/.aws/config and ~/.aws/credentials.
// Source: AWS SDKs and Tools Reference Guide, "Shared config and credentials files".
import { ObjectStoreError } from "../object-store-error";

/** Settings by lower-case name. One that is indented below `s3 =` is named `s3.NAME`. */
export type Section = ReadonlyMap<string, string>;

/** The name of the section for the lines before the first heading. */
export const NO_HEADING = "";

/** Sections by their heading, such as `default` or `profile prod`. A repeated heading continues its section. */
export function parseSharedFile(text: string, fileName: string): Map<string, Section> {
  let section = new Map<string, string>();
  const sections = new Map([[NO_HEADING, section]]);
  let parent: { name: string; indent: number } | undefined;
  for (const [index, raw] of text.split(/\r\n?|\n/).entries()) {
    const line = raw.trim();
    if (line.startsWith("[")) {
      const heading = /^\[([^\]]+)\]/.exec(line)?.[1]!.trim();
      // Ignoring the line would add the keys below it to the previous profile.
      if (!heading) throw new ObjectStoreError("settings", `line ${index + 1} of ${fileName} is not a valid [heading]`);
      const name = heading.replace(/^(\S+)\s+(["']?)(.+)\2$/, "$1 $3");
      section = sections.get(name) ?? new Map<string, string>();
      sections.set(name, section);
      parent = undefined;
      continue;
    }
    const pair = /^([\w.-]+)\s*[=:](.*)$/.exec(line);
    if (!pair) continue;
    // A comment after a value needs a space before it, because a secret may contain these characters.
    const name = pair[1]!.toLowerCase();
    const value = pair[2]!.replace(/(?<=\S)\s+[#;].*|^\s+[#;](\s.*)?$/, "").trim();
    const indent = raw.search(/\S/);
    if (parent && indent > parent.indent) section.set(`${parent.name}.${name}`, value);
    else {
      section.set(name, value);
      parent = value === "" ? { name, indent } : undefined;
    }
  }
  return sections;
}
