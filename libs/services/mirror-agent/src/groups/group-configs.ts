// Copies the configuration of groups (KIP-848, KIP-932), such as a share group's isolation level, attempts and dead-letter
// topic.
import { KafkaError } from "@moldau/base";
import type { MirrorNote } from "@moldau/extensions";
import { definitionsOf } from "@moldau/config";
import { ConfigResourceType, groupsOfMirror } from "@moldau/metadata";
import { selectsGroup } from "@moldau/mirror";
import { ApiKey, readIncrementalAlterConfigsResponse, writeIncrementalAlterConfigsRequest } from "@moldau/protocol";
import { mirrorNote, mirrorNotes } from "@moldau/problems";
import { asInfo, grantRemedy } from "../access/notes";
import { callOf, calls } from "../calls";
import type { Session } from "../session";
import { batchesOf } from "./scheduling";

const { GROUP } = ConfigResourceType;
/** The `ConfigSource` of a value that is set on a group. */
const SET_FOR_GROUP = 8;
/** SET and DELETE are operations of IncrementalAlterConfigs. */
const SET = 0;
const DELETE = 1;
/** The settings of known groups are read in every fifth round. */
const ROUNDS = 5;
const alterConfigs = callOf(
  ApiKey.IncrementalAlterConfigs,
  writeIncrementalAlterConfigsRequest,
  readIncrementalAlterConfigsResponse,
);

/** Why a group's settings are not those of the source. */
type Finding = "denied" | "differs" | { reason: string };

/** Gives the groups that belong to the source its settings. Other groups get them only if they have none. */
export class GroupConfigs {
  #rounds = 0;
  /** Kafka has no settings of groups before 4.0. */
  #isSupported = true;
  #findings = new Map<string, Finding | undefined>();

  constructor(private readonly session: Session) {}

  async follow({ isThorough = false } = {}): Promise<MirrorNote[]> {
    const { local, name, mirror, source } = this.session;
    if (!this.#isSupported || mirror.options.groups.length === 0) return [];
    const readsAll = this.#rounds++ % ROUNDS === 0 || isThorough;
    // A queue has its settings before it has offsets. Without this list, it gets them with its first offsets.
    const listed = readsAll ? await source.admin.listConfigResources(["group"]).catch(() => []) : [];
    const ids = [...new Set([...groupsOfMirror(local.image, name).keys(), ...listed.map((each) => each.name)])];
    const findings = readsAll ? new Map<string, Finding | undefined>() : this.#findings;
    for (const some of batchesOf(ids.filter((id) => selectsGroup(mirror.options, id) && !findings.has(id)))) {
      const resources = some.map((resourceName) => ({ resourceType: GROUP, resourceName, configurationKeys: null }));
      const { results } = await source.client.requestAny(calls.describeConfigs, { resources });
      if (results.every(({ errorCode }) => errorCode === KafkaError.INVALID_REQUEST)) this.#isSupported = false;
      for (const { resourceName: id, errorCode, configs } of results) {
        if (errorCode === KafkaError.GROUP_AUTHORIZATION_FAILED) findings.set(id, "denied");
        if (errorCode !== KafkaError.NONE) continue;
        const own = configs.filter(({ configSource, value }) => configSource === SET_FOR_GROUP && value !== null);
        findings.set(id, await this.#copy(id, new Map(own.map((each) => [each.name, each.value!]))));
      }
    }
    this.#findings = findings;
    return this.#notes();
  }

  async #copy(groupId: string, atSource: ReadonlyMap<string, string>): Promise<Finding | undefined> {
    const { local, name } = this.session;
    const here = local.image.configs(GROUP, groupId);
    const unknown = [...atSource.keys()].filter((key) => !definitionsOf(GROUP)!.has(key));
    const changed = [...new Set([...here.keys(), ...atSource.keys()])].filter(
      (key) => here.get(key) !== atSource.get(key) && !unknown.includes(key),
    );
    const state = changed.length === 0 ? undefined : groupsOfMirror(local.image, name).get(groupId)?.state;
    if (state === "local") return undefined;
    if (changed.length > 0) {
      if (state !== "following" && state !== "moving" && here.size > 0)
        return atSource.size > 0 ? "differs" : undefined;
      const configs = changed.map((key) => {
        return { name: key, value: atSource.get(key) ?? null, configOperation: atSource.has(key) ? SET : DELETE };
      });
      const resources = [{ resourceType: GROUP, resourceName: groupId, configs }];
      const { errorCode, errorMessage } = (await local.request(alterConfigs, { resources })).responses[0]!;
      if (errorCode !== KafkaError.NONE) return { reason: errorMessage ?? `Error ${errorCode}.` };
    }
    return unknown.length === 0 ? undefined : { reason: `This cluster does not have ${unknown.join(", ")}.` };
  }

  #notes(): MirrorNote[] {
    const { local, name, source } = this.session;
    const all = [...this.#findings].sort(([a], [b]) => (a < b ? -1 : 1));
    const idsWith = (wanted: Finding) => all.filter(([, finding]) => finding === wanted).map(([id]) => id);
    const denied = idsWith("denied");
    const groups = groupsOfMirror(local.image, name);
    const grant = grantRemedy(source, ["DescribeConfigs"], { type: "group", names: denied });
    const hasQueue = denied.some((id) => groups.get(id)?.isShareGroup);
    const rejected = all.flatMap(([subject, finding]) =>
      typeof finding === "object" ? mirrorNote("group-settings-rejected", { subject, reason: finding.reason }) : [],
    );
    return [
      ...mirrorNotes("group-settings-denied", { names: denied, grant }).map((note) => (hasQueue ? note : asInfo(note))),
      ...mirrorNotes("group-settings-differ", { names: idsWith("differs") }),
      ...rejected.slice(0, 20),
    ];
  }
}
