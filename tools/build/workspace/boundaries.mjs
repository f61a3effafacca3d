// The dependency rules of ARCHITECTURE.md, for nx's rule on module boundaries. Each package has its tags in its package.json.

const BELOW_ROLES = ["base", "wire", "core", "driver"];

/** The layers that each layer may import. */
const LAYERS = {
  base: ["base"],
  wire: ["base", "wire"],
  core: ["base", "wire", "core"],
  driver: BELOW_ROLES,
  role: BELOW_ROLES,
  client: [...BELOW_ROLES, "client"],
  app: [...BELOW_ROLES, "role", "client"],
  test: [...BELOW_ROLES, "role", "client", "test"],
};

const CONNECT = ["scope:connect", "scope:connect-api"];
const PRODUCTS = ["scope:streams", "scope:sql", "scope:connectors", ...CONNECT];

/** What a package with a tag must not reach, directly or through other packages. */
const UNREACHABLE = {
  "scope:cluster": PRODUCTS,
  "scope:formats": PRODUCTS,
  "scope:sdk": ["scope:admin", "scope:services", ...PRODUCTS],
  "scope:admin": ["scope:services", "scope:sql", ...CONNECT],
  "scope:connectors": ["scope:services", "scope:connect"],
  "program:cli": ["layer:role"],
  "program:role": PRODUCTS,
  "program:gateway": ["storage"],
};

export const depConstraints = [
  ...Object.entries(LAYERS).map(([layer, imported]) => ({
    sourceTag: `layer:${layer}`,
    onlyDependOnLibsWithTags: imported.map((each) => `layer:${each}`),
  })),
  ...Object.entries(UNREACHABLE).map(([sourceTag, tags]) => ({ sourceTag, notDependOnLibsWithTags: tags })),
];
