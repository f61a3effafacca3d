import { type AclOperation, AclResourceType, denialFor } from "@moldau/security";
import type { ApiError } from "../decision";

/** What the client that sent a request may do with a topic, existing or not. */
export type MayUseTopic = (operation: AclOperation, name: string) => boolean;

/** Allows every topic, for requests that need no authorization. */
export const mayUseAnyTopic: MayUseTopic = () => true;

export const topicDenied: ApiError = denialFor[AclResourceType.TOPIC];
