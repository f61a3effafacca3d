import type { Config, Level, Mode } from "../model/settings";
import { contextOf, GLOBAL_SCOPE, isContext, qualify, scopeOf } from "../model/subjects";
import { Code, RegistryError } from "../registry-error";

/**
 * The configurations and modes of the schema registry, by scope. A scope is a subject, a context (a namespace of subjects), or
 * the global scope. A subject inherits from its context, a context from the global scope, and that from the node's defaults.
 * Aliases are not inherited.
 */
export class ScopedSettings {
  readonly configs = new Map<string, Config>();
  readonly modes = new Map<string, Mode>();

  constructor(private readonly defaults: Config) {}

  configFor(scope: string): Config & { compatibilityLevel: Level } {
    const [own, context, global] = chainOf(scope).map((each) => this.configs.get(each));
    const { alias, aliasForDeks } = own ?? {};
    return { compatibilityLevel: "BACKWARD", ...this.defaults, ...global, ...context, ...own, alias, aliasForDeks };
  }

  modeFor(scope: string): Mode {
    const modes = chainOf(scope).flatMap((each) => this.modes.get(each) ?? []);
    return modes.includes("READONLY_OVERRIDE") ? "READONLY_OVERRIDE" : (modes[0] ?? "READWRITE");
  }

  /**
   * Resolves a subject's alias, or returns the subject itself. `forDeks` prefers its alias for data encryption keys. An alias
   * of an alias is not followed.
   */
  targetOf(subject: string, { forDeks = false } = {}): string {
    const config = isContext(subject) ? undefined : this.configs.get(subject);
    const alias = (forDeks ? config?.aliasForDeks : undefined) ?? config?.alias;
    return alias === undefined ? subject : qualify(alias, subject);
  }

  requireWritable(scope: string): void {
    if (!this.modeFor(scope).startsWith("READONLY")) return;
    throw new RegistryError(
      Code.notPermitted,
      `${scope || "the registry"} is in read-only mode; PUT /mode changes that`,
    );
  }
}

const chainOf = (scope: string): string[] => [scope, scopeOf(contextOf(scope)), GLOBAL_SCOPE];
