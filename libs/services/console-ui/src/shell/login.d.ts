export declare function Login(): import("preact").JSX.Element;
