import { readFileSync } from "node:fs";
import { join } from "node:path";
import { fetchJars } from "./maven.mjs";

const pom = join(__dirname, "mirror-maker.xml");

export const mirrorMakerVersion = /connect-mirror<\/artifactId><version>([^<]+)/.exec(readFileSync(pom, "utf8"))![1]!;

const jars = join(__dirname, ".work", `mirror-maker-${mirrorMakerVersion}`);

/** Has MirrorMaker 2, and the Connect worker of its release. */
export const mirrorMakerClassPath = join(jars, "*");

/** Fetches the jars if necessary. Returns the reason if that fails. */
export const prepareMirrorMaker = (): string | undefined => fetchJars(pom, jars);
