import { describe, expect, it } from 'vitest';
import { ConfigFileError, readConfigFile } from '../../../../src/server/process/flags/config-file.ts';
import { configText } from '../../../../src/server/process/flags/config-text.ts';

const YAML = 'name: größe\r\ndata-dir: "C:\\\\etcd"\r\nmax-txn-ops: 7\r\n';
const utf16 = Buffer.from(YAML, 'utf16le');

describe('a configuration file', () => {
  it.each([
    ['UTF-8', Buffer.from(YAML)],
    ['UTF-8 with a byte-order mark', Buffer.from(`\ufeff${YAML}`)],
    ['UTF-16 as PowerShell saves it', Buffer.concat([Buffer.from([0xff, 0xfe]), utf16])],
    ['UTF-16 in the other order', Buffer.concat([Buffer.from([0xfe, 0xff]), Buffer.from(utf16).swap16()])],
  ])('a configuration file in %s is read', (_, bytes) => {
    expect(Object.fromEntries(readConfigFile(configText(bytes)).values)).toEqual({
      name: 'größe',
      'data-dir': 'C:\\etcd',
      'max-txn-ops': '7',
    });
  });

  it.each([
    ['a legacy code page', Buffer.from('name: gr\xf6\xdfe', 'latin1'), 'the file is not UTF-8'],
    ['half a character of UTF-16', Buffer.from([0xff, 0xfe, 0x61]), 'the file is not UTF-16LE'],
    ['the same in the other order', Buffer.from([0xfe, 0xff, 0x61]), 'the file is not UTF-16BE'],
  ])('a configuration file in %s is rejected', (_, bytes, message) => {
    expect(() => configText(bytes)).toThrow(ConfigFileError);
    expect(() => configText(bytes)).toThrow(message);
  });
});

it('as in etcd, a list in a configuration file may close its bracket below the key', () => {
  expect(readConfigFile('log-outputs: [\n  stderr,\n  etcd.log\n]\n').values.get('log-outputs')).toBe(
    'stderr,etcd.log',
  );
});
