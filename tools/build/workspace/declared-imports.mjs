import { isBuiltin } from "node:module";
import { join, sep } from "node:path";
import { readPackages, root } from "./packages.mjs";

const packages = readPackages();

/**
 * An ESLint rule: a file imports only what its package declares. nx's graph and cache, and the contents of a role's image, rely on the
 * manifests, and nx's own rule does not compare them with the imports. The option is a pattern for names that need no declaration.
 */
export const declaredImports = {
  meta: { schema: [{ type: "string" }] },
  create(context) {
    const own = packages.find(({ path }) => context.filename.startsWith(join(root, path) + sep));
    if (own === undefined) return {};
    const exempt = context.options[0] && new RegExp(context.options[0]);
    return {
      "ImportDeclaration, ImportExpression, ExportAllDeclaration, ExportNamedDeclaration, TSImportType"({ source }) {
        const specifier = source?.value;
        if (typeof specifier !== "string" || specifier.startsWith(".") || isBuiltin(specifier)) return;
        const [name] = /^(@[^/]+\/)?[^/]+/.exec(specifier);
        if (name === own.name || own.dependencies.includes(name) || exempt?.test(name)) return;
        context.report({ node: source, message: `Add ${name} to the dependencies in ${own.path}/package.json.` });
      },
    };
  },
};
