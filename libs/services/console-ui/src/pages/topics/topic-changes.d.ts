import type { Topic } from "@moldau/console-api";
/** Why the ACLs deny an operation on the topic; undefined if they allow it. */
export declare function denialOf({ operations }: Topic, operation: "Read" | "Write" | "Alter" | "Delete"): string | undefined;
export declare function CreateTopic(): import("preact").JSX.Element;
export declare function TopicChanges({ topic: found }: {
    topic: Topic;
}): import("preact").JSX.Element;
