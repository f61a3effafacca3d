/**
 * The controller's entry point for all changes of mirrors. A mirror copies topics, group offsets and ACLs from a source
 * cluster into this one. Some changes are an operator's commands, such as `promote`. The others come from the process that
 * runs the mirror, and may be based on metadata that have changed since.
 */
import { KafkaError, unreachable } from "@moldau/base";
import { isFollowing, type Mirror, type MirrorChange, mirrorNotesRecords, mirrorsOf } from "@moldau/metadata";
import { type ApiError, type Decision, noError } from "../decision";
import { createMirror, deleteMirror, updateMirror } from "./mirror-definition";
import { type MirrorContext, type MirrorOutcome, outdated, rejected } from "./mirror-decision";
import {
  changePhase,
  decline,
  drain,
  endReview,
  failOver,
  handBack,
  promote,
  returnToStandby,
  takeOver,
} from "./mirror-phases";
import { changeAcls, changeGroups, claimAcls } from "./mirrored-groups-and-acls";
import { copyOffer, copyPolicy, copyTenant } from "./mirrored-tenants";
import { changePartitions, changeTopic, ownTopic } from "./mirrored-topics";
import { changeStandbys } from "./standbys";

/** Decides about one change of a mirror. A repeated change succeeds without records, or is rejected as outdated. */
export function changeMirror(context: MirrorContext, name: string, change: MirrorChange): Decision<ApiError> {
  const outcome = decide(context, name, change);
  return Array.isArray(outcome) ? { records: outcome, reply: noError } : { records: [], reply: outcome };
}

function decide(context: MirrorContext, name: string, change: MirrorChange): MirrorOutcome {
  if (change.kind === "create") return createMirror(context, name, change);
  if (change.kind === "ask-standbys" || change.kind === "standby-report" || change.kind === "forget-standbys")
    return changeStandbys(context, change);
  const mirror = mirrorsOf(context.image).get(name);
  if (mirror === undefined) return rejected(`There is no mirror ${name}.`, KafkaError.RESOURCE_NOT_FOUND);
  switch (change.kind) {
    case "update":
      return updateMirror(context, mirror, change);
    case "delete":
      return deleteMirror(context, mirror, change);
    case "pause":
    case "resume":
    case "cutover":
    case "cancel-cutover":
      return changePhase(context, mirror, change.kind);
    case "promote":
      return promote(context, mirror, change);
    case "drain":
      return drain(mirror, change.promotionId);
    case "take-over":
      return takeOver(context, mirror, change);
    case "decline":
      return decline(mirror, change);
    case "failover":
      return failOver(context, mirror, change);
    case "reviewed":
      return endReview(context, mirror, change.review);
    case "hand-back":
      return handBack(mirror);
    case "standby":
      return returnToStandby(context, mirror, change.topics);
    case "claim-acls":
      return whileFollowing(mirror, () => claimAcls(context, mirror, change));
    case "notes":
      return mirrorNotesRecords(context.image, { name, task: change.task, notes: change.notes });
    case "own-topic":
      return ownTopic(context, mirror, change);
    case "groups":
      return whileFollowing(mirror, () => changeGroups(context, name, change.transitions));
    case "acls":
      return whileFollowing(mirror, () => changeAcls(context, name, change));
    case "tenant":
      return whileFollowing(mirror, () => copyTenant(context, name, change.change));
    case "offer":
      return whileFollowing(mirror, () => copyOffer(context, name, change.change));
    case "policy":
      return whileFollowing(mirror, () => copyPolicy(context, name, change));
    case "raise-epochs":
    case "stop":
      return changePartitions(context, mirror, change);
    case "add-topic":
    case "follow-topic":
    case "freeze-topic":
    case "add-saved-topic":
    case "seal-saved-topic":
    case "plan-truncation":
    case "adopt-topic":
    case "remove-topic":
    case "complete-at":
      // While a promotion drains the source, the topics must not change, because it has already checked them.
      return isFollowing(mirror) && mirror.phase !== "draining" ? changeTopic(context, mirror, change) : outdated;
    default:
      return unreachable(change, "change of a mirror");
  }
}

/** Rejects the change if a promotion or failover has ended the mirror, so that it no longer follows its source. */
function whileFollowing(mirror: Mirror, decideChange: () => MirrorOutcome): MirrorOutcome {
  return isFollowing(mirror) ? decideChange() : outdated;
}
