/**
 * metrics/: the metrics of a member, under etcd's names, and their output in Prometheus' text format. The catalogue
 * defines the counters, gauges and histograms with their labels. A Metrics object holds the values of one member. Each
 * module updates the metrics for its own operations, so it does not depend on other modules or on the code that serves
 * /metrics. Values that can be read from the member at any time are not stored here.
 */
export { EXPOSITION_CONTENT_TYPE, type Family, formatFamilies, type Sample } from '../../base/exposition.ts';
export { Metrics } from './metrics.ts';
export { Histogram } from './histogram.ts';
