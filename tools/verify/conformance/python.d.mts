export declare const work: string;
export declare const python: string;
export declare function installPython(say: (line: string) => void): void;
