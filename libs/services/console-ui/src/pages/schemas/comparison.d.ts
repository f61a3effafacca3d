import type { SchemaComparison } from "@moldau/console-api";
export declare function CompareVersions({ subject, versions }: {
    subject: string;
    versions: number[];
}): import("preact").JSX.Element;
export declare function Reasons({ of }: {
    of: string[];
}): import("preact").JSX.Element | null;
export declare function Diff({ of }: {
    of: SchemaComparison;
}): import("preact").JSX.Element;
