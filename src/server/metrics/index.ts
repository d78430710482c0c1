/**
 * metrics/: the metrics of a member, under etcd's names, and their output in Prometheus' text format. The catalogue
 * defines the counters, gauges and histograms with their labels; a Metrics object holds the values of one member. The
 * module that performs an operation updates its metrics, so modules depend neither on each other for this nor on the
 * code that serves the metrics. Values that can be read from the member at any time are not stored here.
 */
export { EXPOSITION_CONTENT_TYPE, type Family, formatFamilies, type Sample } from './exposition.ts';
export { Metrics } from './metrics.ts';
export { Histogram } from './histogram.ts';
