export declare function HealthBanner(): import("preact").JSX.Element;
