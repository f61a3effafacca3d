// Follows docs/guides/test-cluster.md with this checkout's command.
import { mkdirSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { launcher } from "../../support/cluster";
import { argumentsOf, temporaryFolder } from "../../support/suites";
import { declareGuide } from "./in-project";

argumentsOf("Usage: npm run verify -- test-cluster [--brief] [--only=PATTERN]", {});

const nodeModules = join(temporaryFolder("project"), "node_modules");
mkdirSync(join(nodeModules, ".bin"), { recursive: true });
symlinkSync(launcher, join(nodeModules, ".bin/moldau"));

declareGuide(() => nodeModules);
