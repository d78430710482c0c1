import type { Member } from '../../../protocol/wire/index.ts';
import type { EndpointFailure, EndpointStatus } from '../endpoints.ts';
import type { PrinterOptions } from '../options.ts';
import type { Printer } from '../printer.ts';
import { tookText } from '../rows.ts';
import { hasQuota, hasSizeInUse, statusRows } from '../status-columns.ts';
import { alarmTypeName } from '../text.ts';
import { type Page, printPage } from './page.ts';

type Methods = 'memberList' | 'endpointHealth' | 'endpointStatus' | 'endpointColumns' | 'endpointHashKv' | 'alarm';

export function clusterPrinter(options: PrinterOptions): Pick<Printer, Methods> {
  const print = printPage(options);
  return {
    memberList: ({ header, members }) =>
      print((page) => {
        page.header(header);
        for (const member of members) writeMember(page, member);
      }),
    endpointHealth: (list) =>
      print((page) => {
        for (const entry of list) {
          page.quoted('Endpoint', entry.endpoint);
          page.field('Health', entry.health);
          page.field('Took', tookText(entry));
          page.field('Error', entry.summary ?? entry.error);
          page.end();
        }
      }),
    endpointStatus: (list) =>
      print((page) => {
        for (const entry of list) writeStatus(page, entry);
      }),
    endpointColumns: (list, columns) =>
      print((page) => {
        const { head, rows } = statusRows(list, columns);
        for (const row of rows) {
          row.forEach((cell, index) => page.quoted(head[index] ?? '', cell));
          page.end();
        }
      }),
    endpointHashKv: (list) =>
      print((page) => {
        for (const entry of list) {
          if (entry.failure !== undefined) {
            writeFailure(page, entry);
            continue;
          }
          const { endpoint, hashKv } = entry;
          page.header(hashKv.header);
          page.quoted('Endpoint', endpoint);
          page.field('Hash', hashKv.hash);
          if (!page.isOldLayout) page.field('HashRevision', hashKv.hash_revision);
          page.end();
        }
      }),
    alarm: ({ header, alarms }) =>
      print((page) => {
        page.header(header);
        for (const { memberID, alarm } of alarms) {
          page.id('MemberID', memberID);
          page.field('AlarmType', alarmTypeName(alarm));
          page.end();
        }
      }),
  };
}

function writeMember(page: Page, member: Member): void {
  page.id('ID', member.ID);
  page.quoted('Name', member.name);
  for (const url of member.peerURLs) page.quoted('PeerURL', url);
  for (const url of member.clientURLs) page.quoted('ClientURL', url);
  if (!page.isLayout33) page.field('IsLearner', member.isLearner);
  page.end();
}

function writeFailure(page: Page, { endpoint, failure }: EndpointFailure): void {
  page.quoted('Endpoint', endpoint);
  page.field('Errors', `[${failure}]`);
  page.end();
}

function writeStatus(page: Page, entry: EndpointStatus): void {
  if (entry.failure !== undefined) return writeFailure(page, entry);
  const { endpoint, status } = entry;
  page.header(status.header);
  page.quoted('Version', status.version);
  if (!page.isOldLayout) page.quoted('StorageVersion', status.storageVersion);
  page.field('DBSize', status.dbSize);
  if (!page.isOldLayout) {
    page.field('DBSizeInUse', hasSizeInUse(status) ? status.dbSizeInUse : '');
    page.field('DBSizeQuota', hasQuota(status) ? status.dbSizeQuota : '');
  }
  page.field('Leader', status.leader);
  if (!page.isLayout33) page.field('IsLearner', status.isLearner);
  page.field('RaftIndex', status.raftIndex);
  if (page.repeatsRaftTerm) page.field('RaftTerm', status.raftTerm);
  if (!page.isLayout33) {
    page.field('RaftAppliedIndex', status.raftAppliedIndex);
    page.field('Errors', `[${status.errors.join(' ')}]`);
  }
  page.quoted('Endpoint', endpoint);
  if (!page.isOldLayout) {
    page.quoted('DowngradeTargetVersion', status.downgradeInfo?.targetVersion ?? '');
    page.field('DowngradeEnabled', status.downgradeInfo?.enabled ?? false);
  }
  page.end();
}
