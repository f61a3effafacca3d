/** The system's theme, unless the user has chosen the other one. */
export declare function applyTheme(): void;
export declare function switchTheme(): void;
