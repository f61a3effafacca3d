// Property tests have the same inputs in every run, unless PROPERTY_SEED selects others. The factory runs only in the specs that
// import fast-check.
jest.doMock("fast-check", () => {
  const seed = Number(process.env.PROPERTY_SEED ?? 1);
  if (!Number.isInteger(seed)) throw new Error(`PROPERTY_SEED must be an integer, not ${process.env.PROPERTY_SEED}`);
  const fastCheck = jest.requireActual("fast-check");
  fastCheck.configureGlobal({ seed });
  return fastCheck;
});
