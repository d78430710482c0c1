import { printable } from '../../../base/index.ts';
import type { DowngradeResponse, ResponseHeader } from '../../../protocol/wire/index.ts';
import type { Printer } from '../printer.ts';
import { memberRows, type Rows } from '../rows.ts';
import { startSettings } from '../member-text.ts';
import { alarmTypeName, hex } from '../text.ts';
import type { Listing } from './draw.ts';
import type { Show } from './show.ts';

type Methods =
  | `member${'Add' | 'Remove' | 'Update' | 'Promote' | 'List'}`
  | `downgrade${'Validate' | 'Enable' | 'Cancel'}`
  | 'moveLeader'
  | 'alarm';

const urlLines = (label: string, list = ''): string[] =>
  list === '' ? [] : list.split(',').map((url) => `${label.padEnd('client'.length)} ${printable(url)}`);

/** To fit one table, the usual status and role are left empty, and all URLs share a column. */
function memberListing({ head, rows }: Rows): Listing {
  const narrow = {
    head: ['ID', 'STATUS', 'NAME', 'ADDRS', 'IS LEARNER'],
    rows: rows.map(([id = '', status = '', name = '', peers, clients, isLearner]) => [
      id,
      status === 'started' ? '' : status,
      name,
      [...urlLines('peer', peers), ...urlLines('client', clients)].join('\n'),
      isLearner === 'true' ? isLearner : '',
    ]),
    texts: ['ADDRS'],
    urls: ['ADDRS'],
  };
  return { head, rows, narrow, urls: ['PEER ADDRS', 'CLIENT ADDRS'] };
}

export function clusterTables(show: Show): Pick<Printer, Methods> {
  const showChange =
    (result: string) =>
    (id: bigint, { header }: { readonly header: ResponseHeader | undefined }): void =>
      show({ head: ['ID', 'RESULT', 'CLUSTER ID'], rows: [[hex(id), result, hex(header?.cluster_id ?? 0n)]] });
  const showDowngrade =
    (result: string) =>
    ({ version }: DowngradeResponse): void =>
      show({ head: ['DOWNGRADE', 'CLUSTER VERSION'], rows: [[result, version]] });
  return {
    memberAdd: (response, name, peerUrls) => {
      show(memberRows({ header: response.header, members: response.member === undefined ? [] : [response.member] }));
      show({
        head: ['SETTING', 'VALUE'],
        rows: startSettings(response, name, peerUrls)
          .split('\n')
          .map((line) => [line.slice(0, line.indexOf('=')), line.slice(line.indexOf('=') + 1)]),
        texts: ['SETTING', 'VALUE'],
      });
    },
    memberRemove: showChange('removed'),
    memberUpdate: showChange('updated'),
    memberPromote: showChange('promoted'),
    memberList: (response) => show(memberListing(memberRows(response))),
    moveLeader: (leader, target) => show({ head: ['OLD LEADER', 'NEW LEADER'], rows: [[hex(leader), hex(target)]] }),
    alarm: ({ alarms }) =>
      show({
        head: ['MEMBER ID', 'ALARM'],
        rows: alarms.map(({ memberID, alarm }) => [hex(memberID), alarmTypeName(alarm)]),
      }),
    downgradeValidate: showDowngrade('possible'),
    downgradeEnable: showDowngrade('enabled'),
    downgradeCancel: showDowngrade('canceled'),
  };
}
