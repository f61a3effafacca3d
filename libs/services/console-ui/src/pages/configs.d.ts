import { type ConfigResource } from "@moldau/console-api";
import { type Parent } from "../parts/basics";
export declare function ConfigurationPage(): import("preact").JSX.Element;
export declare function Configs({ children, ...resource }: ConfigResource & Parent): import("preact").JSX.Element;
