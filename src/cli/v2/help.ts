import { type AdviceText } from '../io/adviser.ts';
import { etcdctl } from '../../base/index.ts';
import type { FlagSpecs } from '../flags/index.ts';
import { flagList, helpProse } from '../program/help/help.ts';
import type { V2Commands } from './command.ts';
import { v2Globals } from './globals.ts';

const section = (title: string, text: string): string => (text === '' ? '' : `${title}:\n${text}\n`);

/**
 * @param name a command, a group of commands such as `member`, or an empty string for all commands
 * @param width the width of the terminal
 */
export function helpText(commands: V2Commands, name: string, text: AdviceText, width?: number): string {
  const options = (heading: string, specs: FlagSpecs): string => section(heading, flagList(specs, width));
  const command = commands[name];
  const title = name || 'etcdctl';
  const usage = `${name}${command ? '' : ' <command>'} [options] ${command?.usage ?? '[arguments]'}`.trim();
  const listed = Object.entries(commands).filter(([each]) => name === '' || each.startsWith(`${name} `));
  const sections = [
    section('NAME', `   ${title} - ${command?.summary ?? "A client for etcd's v2 API"}\n`),
    section('USAGE', `   etcdctl [global options] ${usage}\n`),
    section('COMMANDS', listed.map(([each, { summary }]) => `   ${each.padEnd(16)}${summary}\n`).join('')),
    options('OPTIONS', command?.flags ?? {}),
    name === '' ? options('GLOBAL OPTIONS', v2Globals) : '',
    command?.seeAlso ? `${command.seeAlso[0]}, see: ${text(command.seeAlso[1])}\n` : '',
    `This is the help of the v2 API. For the commands of v3, run: ${text(etcdctl`help`)}\n`,
  ];
  return helpProse(sections.join(''), width);
}
