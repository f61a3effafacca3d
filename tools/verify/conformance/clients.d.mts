export declare function installNode(say: (line: string) => void): void;
