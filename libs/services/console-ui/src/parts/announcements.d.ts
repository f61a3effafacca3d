/** Confirms a change whose effect the page does not make obvious. */
export declare function announce(text: string): void;
/** The region always exists, because screen readers report only changes to an existing one. */
export declare function Announcements(): import("preact").JSX.Element;
