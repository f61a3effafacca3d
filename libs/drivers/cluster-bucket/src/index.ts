export { BucketKeeper } from "./bucket-keeper";
export { checkAccess, openBucket } from "./open-bucket";
export { lastRestoreIn, previewOf } from "./read-bucket";
export { reportText, type RestoreReport } from "./restore/report";
export { bucketSettingsOf } from "./settings";
