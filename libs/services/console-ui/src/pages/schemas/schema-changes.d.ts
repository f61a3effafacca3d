import { type Schema } from "@moldau/console-api";
export declare const levelName: (level: string) => string;
/** The check changes nothing, so a read-only console has it too. `from` is the version that the new one starts from. */
export declare function RegisterSchema({ subject, from }: {
    subject?: string;
    from?: Schema;
}): import("preact").JSX.Element;
/** Without a subject, it sets the registry's default. */
export declare function SetCompatibility({ subject }: {
    subject?: string;
}): import("preact").JSX.Element | null;
