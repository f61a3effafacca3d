// Reads the input of `moldau apply` as far as that is possible without a cluster. Each YAML or JSON document is validated and
// expanded into resources, such as a user and its ACLs. SQL stays as scripts, because only the SQL server can parse it.
import { isDeepStrictEqual } from "node:util";
import { editDistance } from "@moldau/base";
import { keyOf, placeText, type Resource, type ResourceName, type ResourceType } from "../planner/resource";
import { ApplyError, errorAt, type Failures, Problems, type Warn } from "../problems";
import { type Document, isMapping, parseDocuments, validated } from "./documents";
import { expand, isInternalTopic, type Script } from "./expand";
import { isSqlFile, type SourceFile } from "./find-files";
import { type Kind, KINDS } from "./kinds";
import { Secrets, type SecretSources } from "./secrets";

export interface Declarations {
  readonly resources: readonly Resource[];
  readonly scripts: readonly Script[];
  /** The documents that an annotation excludes, each by its kind and name. */
  readonly paused: readonly string[];
}

/** @throws ApplyError with the first problem of each document. With `failures`, only a file that cannot be parsed is thrown. */
export function readDeclarations(
  files: readonly SourceFile[],
  options: SecretSources & { warn: Warn; failures?: Failures | undefined },
): Declarations {
  const { warn, failures } = options;
  const problems = new Problems();
  const resources: Resource[] = [];
  const scripts: Script[] = [];
  const documents: (Document & { file: SourceFile })[] = [];
  for (const file of files) {
    if (file.text.trim() === "") warn(`${file.path} is empty`);
    else if (isSqlFile(file.path)) scripts.push({ text: file.text, at: { file: file.path, line: 1 } });
    else problems.attempt(() => parseDocuments(file).forEach((document) => documents.push({ ...document, file })));
  }
  const secrets = new Secrets(
    options,
    documents
      .map(({ value }) => value)
      .filter(isMapping)
      .filter(({ kind }) => kind === "Secret"),
  );
  const paused: string[] = [];
  const clusters = new Set<unknown>();
  let declarationCount = scripts.length;
  for (const raw of documents) {
    try {
      const kind = kindOf(raw, warn);
      if (kind === undefined) continue;
      declarationCount++;
      const document = validated(kind, raw);
      const { labels = {}, annotations = {} } = document.value.metadata;
      // A connector's label names its Connect cluster.
      if (kind !== "KafkaConnector" && kind !== "KafkaCapture" && labels["strimzi.io/cluster"])
        clusters.add(labels["strimzi.io/cluster"]);
      const isExcluded = isPaused(annotations);
      const name = `${kind} ${document.value.metadata.name}`;
      if (isExcluded) paused.push(name);
      for (const each of expand(kind, document, { secrets, warn })) {
        const isInternal = "type" in each && each.type === "topic" && isInternalTopic(each.name);
        const isUnmanaged = isExcluded || isInternal;
        if (isUnmanaged)
          warn(
            `${placeText(raw.at())}: skipped, because ${isExcluded ? "of its annotation" : "the topic is internal"}`,
          );
        if ("type" in each) resources.push({ ...each, isUnmanaged, document: name });
        else scripts.push({ ...each, isUnmanaged, document: name });
      }
    } catch (error) {
      const subject = failures && subjectOf(raw.value);
      if (subject) failures.add(error, subject);
      else problems.add(error);
    }
  }
  if (clusters.size > 1)
    warn(`the labels name several clusters (${[...clusters].join(", ")}), but all files apply to this one`);
  problems.throwIfAny();
  // The export of an empty cluster is an empty list.
  const isEmptyExport = ({ text }: SourceFile) => /\bitems"?: \[\]/.test(text);
  if (declarationCount === 0 && !files.some(isEmptyExport))
    throw new ApplyError([
      "the input declares no resources; folders are searched for .yaml, .yml, .json and .sql files",
    ]);
  return { resources: withoutDuplicates(resources), scripts, paused };
}

/** What an invalid document probably declares, so that the resources which may depend on it can be skipped. */
function subjectOf(value: unknown): ResourceName | undefined {
  const { kind, metadata, spec } = isMapping(value) ? value : ({} as Record<string, unknown>);
  const nameInSpec = isMapping(spec) && (spec.topicName ?? spec.subject);
  const name = nameInSpec || (isMapping(metadata) && metadata.name);
  if (typeof name !== "string" || typeof kind !== "string" || !Object.hasOwn(KINDS, kind)) return undefined;
  // A DENY ACL in this document may limit the permissions that other documents grant.
  if (/"deny"/i.test(JSON.stringify(spec ?? {}))) return { type: "acl", name: `deny in ${name}` };
  return { type: kind === "KafkaQueue" ? "topic" : (kind.slice("Kafka".length).toLowerCase() as ResourceType), name };
}

export function isPaused(annotations: Readonly<Record<string, unknown>> = {}): boolean {
  return (
    String(annotations["strimzi.io/managed"]) === "false" ||
    String(annotations["strimzi.io/pause-reconciliation"]) === "true"
  );
}

/** Equal declarations count once. @throws ApplyError for different ones, unless there is `onConflict` */
export function withoutDuplicates(
  resources: readonly Resource[],
  onConflict?: (later: Resource, first: Resource) => void,
): Resource[] {
  const problems = new Problems();
  const unique = new Map<string, Resource>();
  const content = ({ fields, secret, initial, implied, isUnmanaged }: Resource) => [
    fields,
    secret,
    initial,
    implied,
    isUnmanaged,
  ];
  for (const resource of resources) {
    // Kafka rejects topics whose names differ only in dots and underscores.
    const key = resource.type === "topic" ? keyOf(resource).replaceAll(".", "_") : keyOf(resource);
    const first = unique.get(key);
    if (first === undefined) unique.set(key, resource);
    else if (first.name !== resource.name || !isDeepStrictEqual(content(first), content(resource))) {
      if (onConflict) onConflict(resource, first);
      else
        problems.add(
          errorAt(
            resource.at,
            `${keyOf(resource)} conflicts with ${keyOf(first)} at ${placeText(first.at)}; keep one of them`,
          ),
        );
    }
  }
  problems.throwIfAny();
  return [...unique.values()];
}

/** Returns undefined for a document of another tool. A mistyped one is an error, because skipping it would prune its resource. */
function kindOf({ value, at, file }: Document & { file: SourceFile }, warn: Warn): Kind | undefined {
  const { kind, apiVersion, spec } = isMapping(value) ? value : ({} as Record<string, unknown>);
  if (typeof kind !== "string") {
    const isMeantAsResource = !file.isInFolder || (apiVersion ?? spec) !== undefined || /apiVersion/.test(file.text);
    if (isMeantAsResource) throw errorAt(at(), "a resource needs the fields apiVersion, kind, metadata and spec");
    // JSON Schemas and Avro schemas lie beside the documents that name them.
    const isSchema = isMapping(value) && ("type" in value || "$schema" in value);
    if (!isSchema) warn(`${file.path}: skipped, because it has no kind`);
    return undefined;
  }
  if (Object.hasOwn(KINDS, kind)) return kind as Kind;
  const names = Object.keys(KINDS);
  const isOfStrimzi = /^Kafka(|Connect(S2I)?|Bridge|MirrorMaker2?|NodePool|Rebalance)$/.test(kind);
  if (!isOfStrimzi && (typeof apiVersion !== "string" || /^(moldau|kafka\.strimzi\.io)/.test(apiVersion))) {
    const near = names.find((name) => editDistance(name.toLowerCase(), kind.toLowerCase(), 3) < 3);
    throw errorAt(
      at("kind"),
      `the kind ${kind} is unknown; ${near ? `did you mean ${near}?` : `use ${names.join(", ")}`}`,
    );
  }
  if (kind !== "Secret") warn(`${placeText(at())}: skipped, because the kind ${kind} is for Kubernetes`);
  return undefined;
}
