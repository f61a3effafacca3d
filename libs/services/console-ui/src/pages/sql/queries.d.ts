export declare function Queries(): import("preact").JSX.Element;
