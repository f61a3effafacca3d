// The page with the pipeline's graph.
//# sourceMappingURL=pipeline.js.map