export declare function BalancerPage(): import("preact").JSX.Element;
