/**
 * The TLS server name that doctor sends when it probes an IP address, for which clients send no name. etcd logs the name
 * with each connection that it rejects, so a reader of the log can tell these probes from a client in trouble.
 */
export const PROBE_NAME = 'etcdctl-doctor.invalid';
