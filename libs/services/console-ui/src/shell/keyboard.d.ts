/** The shortcuts, and the button that lists them. A control gets a key by naming it in `aria-keyshortcuts`. */
export declare function Keyboard(): import("preact").JSX.Element;
