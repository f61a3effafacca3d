import type { DeadLetter, RecordPlace, ReplayRequest } from "@moldau/console-api";
/** The preview changes nothing, so a read-only console has it too. `group` limits it to a share group's letters. */
export declare function ReplayButton(request: Pick<ReplayRequest, "topic" | "group">): import("preact").JSX.Element;
/** Where a record has failed, and a button that sends this record back. */
export declare function DeadLetterOrigin({ topic, at, of: letter }: {
    topic: string;
    at: RecordPlace;
    of: DeadLetter;
}): import("preact").JSX.Element;
