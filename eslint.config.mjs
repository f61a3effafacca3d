import nx from "@nx/eslint-plugin";
import tseslint from "typescript-eslint";
import { depConstraints } from "./tools/build/workspace/boundaries.mjs";
import { declaredImports } from "./tools/build/workspace/declared-imports.mjs";
import { mixedCondition } from "./tools/build/workspace/mixed-condition.mjs";
import { noInternals } from "./tools/build/workspace/no-internals.mjs";
import { noPushInCondition } from "./tools/build/workspace/no-push-in-condition.mjs";
import { noSleep } from "./tools/build/workspace/no-sleep.mjs";
import { noTools } from "./tools/build/workspace/no-tools.mjs";
import { taggedWith } from "./tools/build/workspace/packages.mjs";
import { timerLength } from "./tools/build/workspace/timer-length.mjs";

// Further rules are in .oxlintrc.json.
const pure = taggedWith("pure");
const forBrowsers = taggedWith("browser");
/** Every spec may import these. As dependencies, they would put cycles into the project graph. */
const forSpecs = ["@moldau/e2e-support", "@moldau/memory-disk", "@moldau/serialized-peers"];
const moduleBoundaries = (allow) => ["error", { allowCircularSelfDependency: true, allow, depConstraints }];

export default tseslint.config(
  {
    ignores: ["**/dist/**", "**/node_modules/**", "**/generated/**", ".nx/**", "data/**", "tools/*/*/.work/**"],
  },
  ...tseslint.configs.recommended.map((config) => ({ ...config, files: ["**/*.{ts,tsx}"] })),
  {
    files: ["**/*.{ts,tsx}"],
    languageOptions: { parserOptions: { project: ["./tsconfig.spec.json"], tsconfigRootDir: import.meta.dirname } },
    plugins: { "@nx": nx, manifest: { rules: { "declared-imports": declaredImports } } },
    rules: {
      eqeqeq: "error",
      "@typescript-eslint/no-explicit-any": "error",
      "@typescript-eslint/no-unused-vars": ["error", { argsIgnorePattern: "^_", varsIgnorePattern: "^_" }],
      "@nx/enforce-module-boundaries": moduleBoundaries([]),
      "manifest/declared-imports": "error",
    },
  },
  {
    files: ["**/*.spec.ts", "**/src/**/testing/**/*.ts", "apps/e2e/**/*.ts"],
    plugins: { tests: { rules: { "no-sleep": noSleep } } },
    rules: {
      "@nx/enforce-module-boundaries": moduleBoundaries(forSpecs),
      "tests/no-sleep": "error",
    },
  },
  {
    // The toolchain declares the third-party packages of tests.
    files: ["**/*.spec.ts", "**/src/**/testing/**/*.ts", "**/bench/**/*.ts", "apps/e2e/**/*.ts"],
    rules: { "manifest/declared-imports": ["error", `^(?!@moldau/)|^(${forSpecs.join("|")})$`] },
  },
  {
    // Tools are not packages, and may import any source file.
    files: ["tools/**/*.ts"],
    rules: { "@nx/enforce-module-boundaries": "off" },
  },
  {
    files: ["libs/**/*.{ts,tsx,mjs,cjs}"],
    plugins: { layout: { rules: { "no-tools": noTools } } },
    rules: { "layout/no-tools": "error" },
  },
  {
    // Scripts that run without a compiler.
    files: ["**/*.{mjs,cjs}"],
    rules: {
      eqeqeq: "error",
      "no-dupe-keys": "error",
      "no-fallthrough": "error",
      "no-unreachable": "error",
      "no-unused-vars": ["error", { argsIgnorePattern: "^_", varsIgnorePattern: "^_" }],
      "no-var": "error",
      "prefer-const": "error",
    },
  },
  {
    files: forBrowsers.map((path) => `${path}/src/**/*.{ts,tsx}`),
    languageOptions: { parserOptions: { project: ["./tsconfig.browser.json"] } },
    rules: {
      "no-restricted-syntax": [
        "error",
        {
          selector: ":matches(Identifier, JSXIdentifier)[name=/HTML$/]",
          message: "What others have written is shown as text only.",
        },
      ],
    },
  },
  {
    files: ["{libs,apps}/**/*.ts"],
    ignores: ["**/*.spec.ts", "**/testing/**", "**/bench/**"],
    plugins: {
      timers: { rules: { "timer-length": timerLength } },
      clarity: { rules: { "no-push-in-condition": noPushInCondition, "mixed-condition": mixedCondition } },
    },
    rules: {
      "timers/timer-length": "error",
      "clarity/no-push-in-condition": "error",
      "clarity/mixed-condition": "error",
    },
  },
  {
    files: ["{libs,apps}/**/*.ts"],
    ignores: [
      "**/*.spec.ts",
      "**/testing/**",
      "libs/drivers/compression/src/zlib-internals.ts",
      "libs/drivers/net/src/node-internals.ts",
      "libs/drivers/threads/src/v8-flags.ts",
    ],
    plugins: { runtime: { rules: { "no-internals": noInternals } } },
    rules: { "runtime/no-internals": "error" },
  },
  {
    files: ["{libs,apps}/**/*.ts"],
    ignores: ["**/*.spec.ts", "**/testing/**", "**/bench/**", "**/generated/**"],
    rules: { "no-nested-ternary": "error" },
  },
  {
    // Cores decide: no I/O, clock, randomness or waiting. The compiler (no node types) and these rules say so.
    files: [...pure.map((path) => `${path}/src/**/*.ts`), "apps/operator/src/core/*.ts"],
    ignores: ["**/*.spec.ts", "**/testing/**"],
    rules: {
      "no-restricted-imports": ["error", { patterns: ["node:*", "@grpc/*", "pino", "@opentelemetry/*"] }],
      "no-restricted-properties": [
        "error",
        { object: "Date", property: "now", message: "A core takes nowMs as an argument." },
        { object: "Math", property: "random", message: "A core takes its random numbers as arguments." },
      ],
      "no-restricted-syntax": [
        "error",
        { selector: "AwaitExpression", message: "A core never waits." },
        { selector: "NewExpression[callee.name='Date']", message: "A core takes nowMs as an argument." },
      ],
    },
  },
);
