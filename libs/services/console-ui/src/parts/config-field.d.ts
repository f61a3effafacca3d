import { type ConfigKey } from "@moldau/console-api";
interface ConfigFieldProps {
    of: ConfigKey;
    name: string;
    label?: string;
    initial?: string;
    /** The field may stay empty, which stands for the default. */
    isOptional?: boolean;
}
/** The field for a key's value: a choice among its allowed values, or a text that may have a unit. */
export declare function ConfigField({ of: key, name, label, initial, isOptional }: ConfigFieldProps): import("preact").JSX.Element;
export {};
