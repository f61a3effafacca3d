import { loadModules } from "@moldau/services-kit";
import { type FunctionDefinition, FunctionRegistry } from "@moldau/sql";
import * as userApi from "./user-api";

/** The built-in functions, and those that the files in `folder` export, alone or in arrays. */
export async function loadFunctions(folder: string | undefined): Promise<FunctionRegistry> {
  const modules = folder === undefined ? [] : await loadModules(folder, { "moldau/sql": userApi });
  const definitions = modules.flatMap(({ file, exports }) => {
    const found = [exports, ...Object.values(exports)].flat().filter(isDefinition);
    if (found.length > 0) return found;
    throw new Error(`${file} exports no result of defineFunction; begin its name with _ if it is only imported`);
  });
  return new FunctionRegistry(new Set(definitions));
}

function isDefinition(value: unknown): value is FunctionDefinition {
  const { name, variants } = (value ?? {}) as Partial<FunctionDefinition>;
  return typeof name === "string" && Array.isArray(variants);
}
