// What clients were promised before and during an outage of volumes. It shares no code with the product.

export type VolumesInvariant = "metadata-lost" | "histories-mixed" | "record-missing" | "cluster-created" | "gave-up";

export class Breach extends Error {
  constructor(
    readonly invariant: VolumesInvariant,
    message: string,
  ) {
    super(message);
  }
}

export interface ModelTopic {
  readonly id: string;
  /** The acknowledged values. Undefined if the temporary directories may have had their only copies. */
  readonly values: readonly string[] | undefined;
}

export class VolumesModel {
  /** The topics of the original cluster, by name. */
  readonly topics = new Map<string, ModelTopic>();
  /** The names of the topics that were requested from a cluster on empty directories. */
  readonly foreignNames = new Set<string>();

  /** `found` has the ids by name. A request without a response may have created further topics. */
  compareTopics(found: ReadonlyMap<string, string>): void {
    for (const [name, { id }] of this.topics) {
      if (found.get(name) !== id) throw new Breach("metadata-lost", `${name} has the id ${found.get(name)}, not ${id}`);
    }
    const foreign = [...found.keys()].find((name) => this.foreignNames.has(name));
    if (foreign !== undefined) throw new Breach("histories-mixed", `${foreign} comes from another history`);
  }

  compareValues(name: string, found: readonly (string | null)[]): void {
    const { values } = this.topics.get(name)!;
    if (values === undefined || JSON.stringify(found) === JSON.stringify(values)) return;
    throw new Breach("record-missing", `${name} has [${found.join()}] instead of [${values.join()}]`);
  }
}
