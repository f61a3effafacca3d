export declare function App(): import("preact").JSX.Element | null;
