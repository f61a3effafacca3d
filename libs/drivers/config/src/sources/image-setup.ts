import { readFileSync } from "node:fs";
import { decodeFile } from "@moldau/base";
import type { Environment, Setting } from "./setting";
import { brokerConfigDefinitions, protocolsOf, splitList } from "@moldau/config-keys";

/** What the start script of a container image works with. */
export class ImageSetup {
  constructor(
    readonly env: Environment,
    private readonly given: Map<string, Omit<Setting, "key">>,
    /** `problems` prevent the start. */
    readonly findings: { readonly problems: string[]; readonly notes: string[] },
  ) {}

  /** The value that the user or an earlier step has set. */
  value(key: string): string | undefined {
    return this.given.get(key)?.value.trim();
  }

  /** Sets a key unless it has a value, so that explicit settings take precedence. */
  setDefault(key: string, value: string, variable: string): void {
    if (!this.given.has(key)) this.given.set(key, { value, where: `environment ${variable}` });
  }

  /** The node's listeners, and those of the controllers, which a broker calls. Names are in upper case. */
  listeners(): { name: string; protocol: string }[] {
    const effective = (key: string) => this.value(key) ?? brokerConfigDefinitions.get(key)!.default ?? "";
    // An invalid map is reported when the settings are validated.
    const map = splitList(effective("listener.security.protocol.map")).filter((item) => item.includes(":"));
    const protocols = protocolsOf(map.join());
    const own = splitList(effective("listeners")).map((item) => item.slice(0, item.indexOf(":")).toUpperCase());
    return [...new Set([...own, ...splitList(effective("controller.listener.names").toUpperCase())])].map((name) => ({
      name,
      protocol: protocols.get(name) ?? "PLAINTEXT",
    }));
  }

  /** The text of a file without its final line breaks, as `$(cat FILE)` has it. Undefined after a problem was recorded. */
  read(path: string, variable: string): string | undefined {
    try {
      return decodeFile(readFileSync(path)).replace(/[\r\n]+$/, "");
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      this.findings.problems.push(`${variable}: cannot read ${path} (${code}); mount the file there`);
      return undefined;
    }
  }
}
