import { KafkaError, type KafkaErrorCode, type Random } from "@moldau/base";
import type { MetadataImage, MetadataRecord } from "@moldau/metadata";
import type { CompileNamePattern, PolicyCheck } from "@moldau/policies";
import type { ControlSettings, NewUuid } from "../configuration/settings";
import { type ApiError, apiError } from "../decision";

export interface MirrorContext {
  readonly image: MetadataImage;
  readonly settings: ControlSettings;
  readonly random: Random;
  readonly newUuid: NewUuid;
  readonly nowMs: number;
  readonly compileNamePattern: CompileNamePattern;
  readonly policies?: PolicyCheck | undefined;
}

/** The records of a change, or why it is rejected. */
export type MirrorOutcome = MetadataRecord[] | ApiError;

export function rejected(message: string, code: KafkaErrorCode = KafkaError.POLICY_VIOLATION): ApiError {
  return apiError(code, message);
}

/** The error for a change that was based on metadata that have changed since. */
export const outdated = rejected("The mirror has changed in the meantime.", KafkaError.INVALID_UPDATE_VERSION);
