# The constructs with which a query is known to measure the present. Keep each list sorted.

# Functions, methods and operators of PromQL and Datadog that can precede a bracket, as globs.
functions: ["*_over_time", abs, absent, and, as_*, avg, bool, bottomk, ceil, changes, clamp*, count*, cumsum, cutoff_*,
  default, default_zero, delta, deriv, derivative, diff, ewma_*, exclude_null, exp, floor, group*, histogram_*, idelta,
  increase, integral, irate, label_*, ln, log*, max, median_*, min, monotonic_diff, moving_rollup, or, per_*, pow,
  predict_linear, quantile, rate, resets, round, scalar, sgn, sort*, sqrt, stddev, stdvar, sum, time, timestamp, top,
  topk, unless, vector, weighted]
