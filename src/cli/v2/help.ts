import { type AdviceText } from '../io/adviser.ts';
import { etcdctl } from '../../base/index.ts';
import type { FlagSpecs } from '../flags/index.ts';
import { flagUsages } from '../flags/usage.ts';
import type { V2Commands } from './command.ts';
import { v2Globals } from './globals.ts';

const section = (title: string, text: string): string => (text === '' ? '' : `${title}:\n${text}\n`);
const options = (title: string, specs: FlagSpecs): string => section(title, flagUsages(specs));

/** @param name a command, a group of commands such as `member`, or an empty string for all commands */
export function helpText(commands: V2Commands, name: string, text: AdviceText): string {
  const command = commands[name];
  const title = name || 'etcdctl';
  const usage = `${name}${command ? '' : ' <command>'} [options] ${command?.usage ?? '[arguments]'}`.trim();
  const listed = Object.entries(commands).filter(([each]) => name === '' || each.startsWith(`${name} `));
  return [
    section('NAME', `   ${title} - ${command?.summary ?? "A client for etcd's v2 API"}\n`),
    section('USAGE', `   etcdctl [global options] ${usage}\n`),
    section('COMMANDS', listed.map(([each, { summary }]) => `   ${each.padEnd(16)}${summary}\n`).join('')),
    options('OPTIONS', command?.flags ?? {}),
    name === '' ? options('GLOBAL OPTIONS', v2Globals) : '',
    command?.seeAlso ? `${command.seeAlso[0]}, see: ${text(command.seeAlso[1])}\n` : '',
    `This is the help of the v2 API. For the commands of v3, run: ${text(etcdctl`help`)}\n`,
  ].join('');
}
