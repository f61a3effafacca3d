// Kafka's config providers, for servers and clients. KIPs: 297, 421, 632, 887, 993. Source: AbstractConfig, ConfigTransformer.
import { JavaPattern } from "./java-regex/java-pattern";
import { parseProperties } from "./properties";

/** What the providers read. */
export interface ProviderSources {
  readonly env: Readonly<Record<string, string | undefined>>;
  /** The text of a file. Throws if it cannot be read. */
  readFile(path: string): string;
  /** Joins the parts to an absolute, normalized path with the separator of the system. */
  resolvePath(...parts: string[]): string;
}

export interface ProvidedSettings {
  /** All settings except those of the providers. A reference that cannot be replaced stays as it is. */
  readonly values: Map<string, string>;
  /** Why a reference was not replaced, by the key of its setting. No text contains a provided value. */
  readonly problems: Map<string, string>;
  /** Why a provider cannot be used, by the key of its class. */
  readonly unusable: Map<string, string>;
}

/** Throws an Error that names the cause. */
type Provide = (path: string, key: string) => string;
type Parameter = (name: string) => string | undefined;

const PROVIDERS = "config.providers";

const providerClasses: Readonly<Record<string, (sources: ProviderSources, parameter: Parameter) => Provide>> = {
  EnvVarConfigProvider: (sources, parameter) => (_path, key) => {
    const allowed = new JavaPattern(parameter("allowlist.pattern") ?? ".*");
    if (!allowed.matches(key)) throw new Error("allowlist.pattern does not allow the variable");
    return sources.env[key] ?? fail("the variable is not set");
  },
  FileConfigProvider: (sources, parameter) => (path, key) => {
    const entries = parseProperties(readAllowed(sources, parameter, sources.resolvePath(path)));
    return entries.findLast((entry) => entry.key === key)?.value ?? fail("the file has no such key");
  },
  DirectoryConfigProvider: (sources, parameter) => (path, key) =>
    readAllowed(sources, parameter, sources.resolvePath(path, `./${key}`)).trim(),
};

/** Replaces `${provider:path:key}` in the settings with the values of the providers that `config.providers` lists. */
export function provideSettings(settings: ReadonlyMap<string, string>, sources: ProviderSources): ProvidedSettings {
  const result: ProvidedSettings = { values: new Map(), problems: new Map(), unusable: new Map() };
  const providers = new Map<string, Provide>();
  for (const name of itemsOf(settings.get(PROVIDERS) ?? "")) {
    const classKey = `${PROVIDERS}.${name}.class`;
    const className = settings.get(classKey)?.trim().split(".").pop() ?? "";
    if (Object.hasOwn(providerClasses, className)) {
      const parameter: Parameter = (key) => settings.get(`${PROVIDERS}.${name}.param.${key}`)?.trim();
      providers.set(name, providerClasses[className]!(sources, parameter));
    } else {
      const remedy = `expected one of ${Object.keys(providerClasses).join(", ")}`;
      result.unusable.set(classKey, remedy);
      providers.set(name, () => fail(`${classKey}: ${remedy}`));
    }
  }
  for (const [key, value] of settings) {
    if (key === PROVIDERS || key.startsWith(`${PROVIDERS}.`)) continue;
    const replaced = value.replace(/\$\{([^}:]+):([^}]*)\}/g, (reference, name: string, rest: string) => {
      const provide = providers.get(name);
      try {
        return provide === undefined ? reference : lookUp(provide, rest);
      } catch (error) {
        result.problems.set(key, `cannot resolve ${reference}: ${(error as Error).message}`);
        return reference;
      }
    });
    result.values.set(key, replaced);
  }
  return result;
}

/** Kafka ends the path at the first colon. If that finds nothing, the last colon counts, so that `C:/secrets:key` works. */
function lookUp(provide: Provide, text: string): string {
  const splitAt = (at: number): string => provide(text.slice(0, Math.max(at, 0)), text.slice(at + 1));
  const first = text.indexOf(":");
  const last = text.lastIndexOf(":");
  try {
    return splitAt(first);
  } catch (error) {
    if (first === last) throw error;
    return splitAt(last);
  }
}

function readAllowed(sources: ProviderSources, parameter: Parameter, path: string): string {
  const allowed = itemsOf(parameter("allowed.paths") ?? "").map((each) => sources.resolvePath(each));
  // With a placeholder as its last part, a resolved directory ends with exactly one separator.
  const contains = (directory: string) => path.startsWith(sources.resolvePath(directory, "_").slice(0, -1));
  if (allowed.length > 0 && !allowed.some((each) => each === path || contains(each))) {
    throw new Error("allowed.paths does not allow the file");
  }
  return sources.readFile(path);
}

function itemsOf(list: string): string[] {
  return list.split(",").flatMap((item) => item.trim() || []);
}

function fail(cause: string): never {
  throw new Error(cause);
}
