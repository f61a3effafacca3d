import { decodeFile, parseProperties, type PropertiesEntry } from "@moldau/base";
import { readFileSync } from "node:fs";
import { basename } from "node:path";
import { ConfigError } from "../config-error";
import { parseYaml } from "./parse-yaml";

export interface ConfigFile {
  readonly entries: PropertiesEntry[];
  /** Warnings about lines that are probably not parsed as their author intended. */
  readonly hints: readonly { readonly text: string; readonly line: number }[];
}

/**
 * Reads the settings of a `.properties` file (Java's rules: comments, continued lines, escapes), or of a `.yaml`, `.yml` or
 * `.json` file, in which nested maps are joined with dots and sequences with commas. Throws ConfigError with the file's name.
 */
export function readConfigFile(path: string): ConfigFile {
  let bytes: Buffer;
  try {
    bytes = readFileSync(path);
  } catch (error) {
    const code = (error as NodeJS.ErrnoException).code;
    let why = String(code);
    if (code === "ENOENT") why = "there is no such file";
    if (code === "EACCES") why = "this user may not read it";
    if (code === "EISDIR") why = "it is a directory";
    throw new ConfigError(`cannot read the configuration file ${path}: ${why}`);
  }
  const text = decode(bytes, path);
  if (/\.(ya?ml|json)$/i.test(path)) return { entries: parseYaml(text, basename(path)), hints: [] };
  const entries = parseProperties(text).map(({ key, value, line }) => ({ key, value: value.trim(), line }));
  return { entries, hints: hintsAbout(text) };
}

/** Java reads a backslash as an escape character, which users do not expect in Windows paths or before a trailing space. */
function hintsAbout(text: string): ConfigFile["hints"] {
  return text.split(/\r\n|\r|\n/).flatMap((content, i) => {
    const line = i + 1;
    if (/^\s*[#!]/.test(content)) return [];
    const hasSpaceAfterFinalBackslash = /(^|[^\\])(\\\\)*\\[ \t]+$/.test(content);
    if (hasSpaceAfterFinalBackslash) {
      return [
        { line, text: "a space follows the backslash, so the next line does not continue this one: remove the space" },
      ];
    }
    // This finds a Windows path such as `C:\data` whose backslash is not doubled.
    const path = /[=:\s,]([A-Za-z]:\\(?!\\)[^,]*)/.exec(content)?.[1];
    if (path === undefined) return [];
    return [{ line, text: `a backslash is an escape character in this file: write ${path.replaceAll("\\", "/")}` }];
  });
}

function decode(bytes: Buffer, path: string): string {
  const text = decodeFile(bytes);
  if (text.includes("\0")) {
    throw new ConfigError(`cannot read the configuration file ${path}: it is not text; save it as UTF-8`);
  }
  return text.replace(/\r\n?/g, "\n");
}
