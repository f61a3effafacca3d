export declare function QuotasPage(): import("preact").JSX.Element;
