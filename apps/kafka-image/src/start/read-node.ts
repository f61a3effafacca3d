// Reads a broker's settings from its file, the environment and the command line, and chooses and checks its data directories.
// The original images are the Kafka images that this image replaces.
import { accessSync, constants, existsSync, readdirSync, readFileSync, statfsSync, statSync } from "node:fs";
import { hostname } from "node:os";
import { dirname, join } from "node:path";
import { parseProperties } from "@moldau/base";
import {
  joinDirectories,
  mountedConfigFile,
  readConfigFile,
  settingsOfEnvironment,
  splitDirectories,
} from "@moldau/config";
import { holdsDataOfKafka, mountPoints } from "@moldau/container";
import { checkDirectory, defaultDirectory, directoryInVolume, type DirectoryFacts } from "../decide/data-directory";
import type { Given, Settings } from "../decide/given";

/** The original images write these files from their variables, or contain them as samples. */
const FILES_OF_IMAGES = /^\/(etc|opt|opt\/bitnami)\/kafka\/(config\/)?(kraft\/)?(kafka|server)\.properties$/;

/** Source: statfs(2). */
const TMPFS_MAGIC = 0x01021994;

export interface Node {
  readonly given: Given;
  readonly file: string | undefined;
  readonly keysOfFile: readonly string[];
  readonly logDirs: readonly string[];
  readonly metadataDir: string;
  /** The new values of the settings that name a directory outside a volume. */
  readonly moved: Settings;
}

/** Whether a path stands for the image's own configuration, which exists only in memory here. */
export function isFileOfImage(path: string): boolean {
  return FILES_OF_IMAGES.test(path) && !existsSync(path);
}

/**
 * Reads the settings, of which later sources win: the file, the variables, `overrides`. A data directory that would be outside
 * any volume is moved into this image's volume. @throws Rejection if a data directory cannot be used, or ConfigError
 */
export function readNode(namedFile: string | undefined, overrides: Settings = new Map()): Node {
  const { env } = process;
  const file = namedFile === undefined || isFileOfImage(namedFile) ? mountedConfigFile(env) : namedFile;
  const ofFile = file === undefined ? [] : readConfigFile(file).entries;
  const entries = [...ofFile, ...settingsOfEnvironment(env).settings];
  const all = new Map([...entries.map(({ key, value }) => [key, value.trim()] as const), ...overrides]);
  const given = { env, settings: new Map([...all].filter(([, value]) => value !== "")), hostName: hostname() };
  const named = given.settings.get("log.dirs") ?? given.settings.get("log.dir");
  const mounted = mountPoints();
  const inVolume = (directory: string) => directoryInVolume(directory, mounted, inspect);
  const chosen = named === undefined ? [defaultDirectory(given, mounted, inspect)] : splitDirectories(named);
  const chosenForMetadata = given.settings.get("metadata.log.dir");
  const logDirs = chosen.map(inVolume);
  const metadataDir = chosenForMetadata === undefined ? logDirs[0]! : inVolume(chosenForMetadata);
  const moved = new Map<string, string>();
  if (logDirs.some((directory, index) => directory !== chosen[index])) moved.set("log.dirs", joinDirectories(logDirs));
  if (chosenForMetadata !== undefined && metadataDir !== chosenForMetadata) moved.set("metadata.log.dir", metadataDir);
  // The server resolves a reference to a config provider, and then checks the directory itself.
  const paths = [...logDirs, metadataDir].filter((path) => !path.includes("${"));
  for (const directory of new Set(paths)) checkDirectory(directory, inspect(directory));
  return { given, file, keysOfFile: ofFile.map(({ key }) => key), logDirs, metadataDir, moved };
}

/** What an earlier start has left in the metadata directory. */
export function storedIdentity(directory: string): { nodeId?: number; clusterId?: string; hasMetadata: boolean } {
  const meta = join(directory, "meta.properties");
  const entries = existsSync(meta) ? parseProperties(readFileSync(meta, "utf8")) : [];
  const valueOf = (name: string) => entries.findLast(({ key }) => key === name)?.value.trim();
  const [nodeId, clusterId] = [valueOf("node.id"), valueOf("cluster.id")];
  const folder = join(directory, "__cluster_metadata-0");
  // A broker that was stopped before it received the log has only the quorum's other files.
  const isLog = (name: string) => /\.(raftlog|checkpoint)$/.test(name) && statSync(join(folder, name)).size > 0;
  return {
    nodeId: nodeId === undefined ? undefined : Number(nodeId),
    clusterId,
    hasMetadata: clusterId !== undefined && existsSync(folder) && readdirSync(folder).some(isLog),
  };
}

function inspect(directory: string): DirectoryFacts {
  let path = directory;
  while (!existsSync(path) && dirname(path) !== path) path = dirname(path);
  return {
    kafkaMode: holdsDataOfKafka(directory),
    hasData: existsSync(join(directory, "meta.properties")),
    isInMemory: statfsSync(path).type === TMPFS_MAGIC,
    unwritable: isWritable(path) ? undefined : { path, owner: statSync(path).uid },
  };
}

/** The server reports other causes than permissions, such as a read-only file system. */
function isWritable(path: string): boolean {
  try {
    accessSync(path, constants.W_OK | constants.X_OK);
    return true;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code !== "EACCES";
  }
}
