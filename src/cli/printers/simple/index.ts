/** simple/: the default format. Prints keys and values as raw bytes, and a short text for other responses. */
import type { LeaseTimeToLiveResponse } from '../../../protocol/wire/index.ts';
import type { PrinterOptions } from '../options.ts';
import type { Printer } from '../printer.ts';
import { offlineHashRows, type Rows, snapshotRows } from '../rows.ts';
import { printTo, type Sink } from '../sink.ts';
import { hex16 } from '../text.ts';
import { clusterPrinter } from './cluster.ts';
import { kvPrinter } from './kv.ts';
import { reportPrinter } from './report.ts';
import { writeRevokedPermission, writeRole } from './role.ts';

export function simplePrinter(
  options: PrinterOptions,
): Omit<Printer, 'outcome' | 'line' | 'shortStatus' | `decoded${string}`> {
  const print = printTo(options.out);
  const say = (text: string): void => options.out.write(`${text}\n`);
  const sayRows = ({ rows }: Rows): void => rows.forEach((row) => say(row.join(', ')));
  return {
    ...kvPrinter(options),
    ...clusterPrinter(options),
    ...authPrinter(options),
    ...reportPrinter(options),
    leaseGrant: ({ ID, TTL }) => say(`lease ${hex16(ID)} granted with TTL(${TTL}s)`),
    leaseRevoke: (id) => say(`lease ${hex16(id)} revoked`),
    leaseTimeToLive: (response, withKeys) => print((sink) => writeTimeToLive(sink, response, withKeys)),
    leaseList: ({ leases }) =>
      print((sink) => {
        sink.text(`found ${leases.length} leases\n`);
        for (const { ID } of leases) sink.text(`${hex16(ID)}\n`);
      }),
    leaseKeepAlive: ({ ID, TTL }) => say(`lease ${hex16(ID)} keepalived with TTL(${TTL})`),
    snapshotStatus: (status) => sayRows(snapshotRows(status)),
    offlineHashKv: (hash) => sayRows(offlineHashRows(hash)),
  };
}

type AuthMethods = 'authStatus' | Extract<keyof Printer, `user${string}` | `role${string}`>;

function authPrinter(options: PrinterOptions): Pick<Printer, AuthMethods> {
  const print = printTo(options.out);
  const say = (text: string): void => options.out.write(`${text}\n`);
  const sayEach = (names: readonly string[]): void => {
    if (names.length > 0) say(names.join('\n'));
  };
  return {
    authStatus({ header, enabled, authRevision }) {
      say(`Authentication Status: ${enabled}`);
      // A missing header means that the server is too old for AuthStatus, so the auth revision is unknown.
      if (header !== undefined || authRevision > 0n) say(`AuthRevision: ${authRevision}`);
    },
    userAdd: (user) => say(`User ${user} created`),
    userGet(user, { roles }) {
      say(`User: ${user}`);
      say(['Roles:', ...roles].join(' '));
    },
    userList: ({ users }) => sayEach(users),
    userDelete: (user) => say(`User ${user} deleted`),
    userChangePassword: () => say('Password updated'),
    userGrantRole: (user, role) => say(`Role ${role} is granted to user ${user}`),
    userRevokeRole: (user, role) => say(`Role ${role} is revoked from user ${user}`),
    roleAdd: (role) => say(`Role ${role} created`),
    roleGet: (role, { perm }) => print((sink) => writeRole(sink, role, perm)),
    roleList: ({ roles }) => sayEach(roles),
    roleDelete: (role) => say(`Role ${role} deleted`),
    roleGrantPermission: (role) => say(`Role ${role} updated`),
    roleRevokePermission: (role, key, rangeEnd) => print((sink) => writeRevokedPermission(sink, role, key, rangeEnd)),
  };
}

function writeTimeToLive(sink: Sink, response: LeaseTimeToLiveResponse, withKeys: boolean): void {
  const { ID, TTL, grantedTTL, keys } = response;
  if (grantedTTL === 0n && TTL === -1n) {
    sink.text(`lease ${hex16(ID)} already expired\n`);
    return;
  }
  sink.text(`lease ${hex16(ID)} granted with TTL(${grantedTTL}s), remaining(${TTL}s)`);
  if (withKeys) {
    sink.text(', attached keys([');
    keys.forEach((key, index) => {
      if (index > 0) sink.text(' ');
      sink.bytes(key);
    });
    sink.text('])');
  }
  sink.text('\n');
}
