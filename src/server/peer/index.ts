/**
 * peer/: communication between members over HTTP, compatible with etcd's rafthttp. Each member opens two long-lived
 * streams to every other member and receives Raft messages on them. Messages that the streams cannot carry are sent as
 * POST requests, and snapshots of the database in requests of their own. All of these are checked for the cluster ID
 * and a compatible version.
 *
 * {@link HttpPeers} is the network of one member. The listener on the member's peer URLs passes requests to `handle`.
 */
export { HttpPeers } from './http-peers.ts';
