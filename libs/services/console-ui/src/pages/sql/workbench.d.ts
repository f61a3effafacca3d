export declare function Workbench(): import("preact").JSX.Element;
