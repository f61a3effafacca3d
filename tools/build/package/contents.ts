import { readFileSync } from "node:fs";
import { join } from "node:path";

export const root = join(__dirname, "../../..");
/** What is installed, apart from package.json, the README, the licence and the command's launcher. */
export const dist = join(root, "dist");

/** Server programs and the commands of the CLI; each becomes dist/NAME.cjs, from apps/NAME/src/main.ts. */
export const programs = [
  "standalone",
  "controller",
  "broker",
  "coordinator",
  "gateway",
  "cli",
  "registry",
  "rest",
  "sql",
  "connect",
  "test-cluster",
  "kafka-image",
];

/**
 * What programs import as `moldau/NAME`. Each becomes dist/NAME.js and dist/NAME.d.ts. A new one also needs its lines in `exports` and
 * `typesVersions` of package.json.
 */
export const libraries = {
  client: "libs/sdk/client/src/index.ts",
  connect: "libs/connect/connect/src/index.ts",
  kafkajs: "libs/sdk/kafkajs/src/index.ts",
  redrive: "libs/admin/inspect/src/user-api.ts",
  serdes: "libs/sdk/serdes/src/index.ts",
  sql: "libs/sql/sql-server/src/user-api.ts",
  streams: "libs/streams/streams/src/index.ts",
  testkit: "libs/testing/testkit/src/index.ts",
};

/** Loads the client's optional peer dependency. It is shipped as it is, outside dist: see `files` in package.json. */
export const peerLoader = "libs/sdk/client/opentelemetry-peer.cjs";

/** Third-party modules that become one file. */
export interface Bundled {
  readonly modules: readonly string[];
  readonly external?: readonly string[];
}

/**
 * Packages that a user does not install, because they come along in dist/node_modules. There every program and library, and the worker
 * threads, find them as they find them in a checkout. Packages with native code are dependencies instead, so that npm chooses the
 * binary.
 */
export const bundled: readonly Bundled[] = [
  // Every program loads the first; the rest of the package is for schemas.
  { modules: ["@bufbuild/protobuf/wire"] },
  {
    modules: [
      "@bufbuild/protobuf",
      "@bufbuild/protobuf/codegenv2",
      "@bufbuild/protobuf/reflect",
      "@bufbuild/protobuf/wkt",
    ],
  },
  // Modules of one package, or with a common one, are one bundle: they must share their classes.
  {
    modules: ["@grpc/grpc-js", "@grpc/grpc-js/build/src/stream-decoder", "@grpc/grpc-js/build/src/transport"],
  },
  {
    modules: [
      "@opentelemetry/api",
      "@opentelemetry/core",
      "@opentelemetry/otlp-exporter-base/node-http",
      "@opentelemetry/otlp-grpc-exporter-base",
      "@opentelemetry/otlp-transformer",
      "@opentelemetry/resources",
      "@opentelemetry/sdk-trace",
    ],
    external: ["@grpc/grpc-js"],
  },
  {
    modules: ["@aws-sdk/credential-provider-http", "@aws-sdk/credential-provider-ini", "@aws-sdk/nested-clients/sts"],
  },
  { modules: ["@sinclair/typebox", "@sinclair/typebox/value"] },
  { modules: ["ajv"] },
  { modules: ["ajv-formats/dist/formats"] },
  { modules: ["aws4fetch"] },
  { modules: ["cli-progress"] },
  { modules: ["commander"] },
  { modules: ["croner"] },
  { modules: ["diff"] },
  { modules: ["fast-xml-parser"] },
  { modules: ["find-my-way"] },
  { modules: ["https-proxy-agent"], external: ["supports-color"] },
  { modules: ["hyparquet-writer"] },
  { modules: ["iconv-lite"] },
  { modules: ["jose/jws/compact/verify"] },
  // Its binaries are packages of their own, one for each system.
  { modules: ["koffi"], external: ["@koromix/*"] },
  { modules: ["mysql2", "mysql2/promise"], external: ["iconv-lite"] },
  { modules: ["nanotar"] },
  { modules: ["node-forge"] },
  { modules: ["node-zookeeper-client"] },
  { modules: ["pg"], external: ["pg-native"] },
  { modules: ["pino"] },
  { modules: ["pino-pretty"] },
  { modules: ["prom-client"], external: ["@opentelemetry/api"] },
  { modules: ["re2js"] },
  { modules: ["sucrase"] },
  { modules: ["yaml"] },
];

/**
 * The large packages among those, whose local names are shortened. Their methods keep their names in stack traces. Only a package
 * whose behavior does not depend on the names of its classes and functions can be listed.
 */
export const minified: ReadonlySet<string> = new Set([
  "@bufbuild/protobuf",
  "@opentelemetry/api",
  "@sinclair/typebox",
  "ajv",
  "hyparquet-writer",
  "mysql2",
  "node-forge",
  "node-zookeeper-client",
  "re2js",
  "sucrase",
  "yaml",
]);

/** Declarations of third-party packages that those of the libraries refer to, by their path in node_modules. */
export const foreignTypes = [
  "pino/pino.d.ts",
  "pino-std-serializers/index.d.ts",
  "sonic-boom/types/index.d.ts",
  "thread-stream/index.d.ts",
];

export interface Manifest {
  name: string;
  version: string;
  license?: string;
  main?: string;
  engines?: Record<string, string>;
  dependencies?: Record<string, string>;
  optionalDependencies?: Record<string, string>;
  nx?: { tags: string[] };
}

export function manifestOf(folder: string): Manifest {
  return JSON.parse(readFileSync(join(folder, "package.json"), "utf8")) as Manifest;
}

/** `@grpc/grpc-js` for `@grpc/grpc-js/build/src/transport`. */
export function packageOf(module: string): string {
  return module
    .split("/")
    .slice(0, module.startsWith("@") ? 2 : 1)
    .join("/");
}
