/** The version of the package. `npm version` copies it from the root's package.json. */
export const MOLDAU_VERSION = "0.8.0";
