export declare function OverviewPage(): import("preact").JSX.Element;
