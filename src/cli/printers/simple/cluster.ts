import { type AlarmMember, AlarmType } from '../../../protocol/wire/index.ts';
import { answered, type EndpointHealth } from '../endpoints.ts';
import { addedText, leaderMovedText, promotedText, removedText, updatedText } from '../member-text.ts';
import type { PrinterOptions } from '../options.ts';
import type { Printer } from '../printer.ts';
import { hashKvRows, memberRows, type Rows, tookText } from '../rows.ts';
import { statusRows } from '../status-columns.ts';
import { alarmTypeName } from '../text.ts';

type Methods = Extract<keyof Printer, `${'member' | 'endpoint' | 'downgrade'}${string}` | 'moveLeader' | 'alarm'>;

export function clusterPrinter(options: PrinterOptions): Pick<Printer, Methods> {
  const say = (text: string): void => options.out.write(`${text}\n`);
  const sayRows = ({ rows }: Rows): void => rows.forEach((row) => say(row.join(', ')));
  return {
    memberAdd: (response, name, peerUrls) => say(addedText(response, name, peerUrls)),
    memberRemove: (id, response) => say(removedText(id, response)),
    memberUpdate: (id, response) => say(updatedText(id, response)),
    memberPromote: (id, response) => say(promotedText(id, response)),
    memberList(response) {
      const { rows } = memberRows(response);
      if (rows.length > 0) say(rows.map((row) => row.join(', ')).join('\n'));
    },
    endpointHealth: (list) => list.forEach((entry) => sayHealth(entry, options)),
    endpointStatus: (list) => sayRows(statusRows(answered(list))),
    endpointColumns: (list, columns) => sayRows(statusRows(answered(list), columns)),
    endpointHashKv: (list) => sayRows(hashKvRows(answered(list))),
    moveLeader: (leader, target) => say(leaderMovedText(leader, target)),
    alarm: ({ alarms }) => alarms.forEach((alarm) => say(alarmText(alarm))),
    downgradeValidate: ({ version }) => say(`Downgrade validate success, cluster version ${version}`),
    downgradeEnable: ({ version }) => say(`Downgrade enable success, cluster version ${version}`),
    downgradeCancel: ({ version }) => say(`Downgrade cancel success, cluster version ${version}`),
  };
}

function sayHealth(entry: EndpointHealth, { out, err, paint, isHealthyOnStderr }: PrinterOptions): void {
  const { endpoint, error } = entry;
  // Colour the whole line at once, so that no escape code interrupts `is healthy` when a script searches terminal
  // output.
  if (error === '') {
    const line = `${endpoint} is healthy: successfully committed proposal: took = ${tookText(entry)}`;
    if (isHealthyOnStderr) err.write(`${paint?.err.good(line) ?? line}\n`);
    else out.write(`${paint?.out.good(line) ?? line}\n`);
  } else {
    const line = `${endpoint} is unhealthy: failed to commit proposal: ${error}`;
    err.write(`${paint?.err.bad(line) ?? line}\n`);
  }
}

/**
 * Formats an alarm in protobuf's text format with one space between fields. Go's number of spaces
 * varies between builds.
 */
function alarmText({ memberID, alarm }: AlarmMember): string {
  const fields = [];
  if (memberID !== 0n) fields.push(`memberID:${memberID}`);
  if (alarm !== AlarmType.NONE) fields.push(`alarm:${alarmTypeName(alarm)}`);
  return fields.join(' ');
}
