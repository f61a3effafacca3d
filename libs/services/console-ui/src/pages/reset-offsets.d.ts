import type { Group } from "@moldau/console-api";
/** The preview changes nothing, so a read-only console has it too. */
export declare function ResetOffsets({ group }: {
    group: Group;
}): import("preact").JSX.Element;
