/**
 * Tests the behaviour for Windows and macOS that can be simulated on Linux. test/integration/package/platforms tests
 * the rest.
 */
import fs from 'node:fs';
import tls from 'node:tls';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { tryLockFile } from '../../../src/base/files/file-lock.ts';
import { shellWord } from '../../../src/base/index.ts';
import { configFolder } from '../../../src/cli/connection/contexts/choose.ts';
import { powerShellLines } from '../../../src/embed/sandbox/variables.ts';
import { readSystemAuthorities } from '../../../src/protocol/grpc/system-authorities.ts';

function runOn(platform: NodeJS.Platform, shell?: string): void {
  vi.spyOn(process, 'platform', 'get').mockReturnValue(platform);
  vi.stubEnv('SHELL', shell);
}

afterEach(() => {
  vi.restoreAllMocks();
  vi.unstubAllEnvs();
});

describe('on Windows', () => {
  it.each([
    [String.raw`--data-dir=C:\etcd\data`, String.raw`--data-dir=C:\etcd\data`],
    [String.raw`C:\Program Files\ca.crt`, String.raw`"C:\Program Files\ca.crt"`],
    ['--endpoints=a:1,b:1', '"--endpoints=a:1,b:1"'],
    ['@key', '"@key"'],
    ['-a.b', '"-a.b"'],
    ["it's; & more", `"it's; & more"`],
    ['', `$(if ($PSNativeCommandArgumentPassing -in 'Standard','Windows') {""} else {'""'})`],
    [
      'a"b',
      `$(if ($PSNativeCommandArgumentPassing -in 'Standard','Windows') {'a"b'} else {throw 'this needs PowerShell 7.3'})`,
    ],
    ["$(it's)", "'$(it''s)'"],
    ['\u2019$a', "'\u2019\u2019$a'"],
    ['a\u201d b', "'a\u201d b'"],
    ['%PATH%', "'%PATH%'"],
    ['a\n$b', '"a$([char]10)$([char]36)b"'],
  ])('on Windows, a suggested command quotes %j as %s', (word, quoted) => {
    runOn('win32');
    expect(shellWord(word)).toBe(quoted);
  });

  it('on Windows, a suggested command is quoted for a POSIX shell if SHELL is set', () => {
    runOn('win32', '/usr/bin/bash');
    expect(shellWord(String.raw`C:\data`)).toBe(String.raw`'C:\data'`);
  });

  it('on Windows, contexts are stored in the user profile if HOME is not set', () => {
    expect(configFolder({ USERPROFILE: '/profile' })).toBeUndefined();
    runOn('win32');
    expect(configFolder({ USERPROFILE: '/profile' })).toBe('/profile/.config/etcdctl');
  });

  it('the PowerShell script for a sandbox sets and removes environment variables', () => {
    expect(powerShellLines({ A: "it's $a", B: undefined })).toBe("\ufeff$env:A = 'it''s $a'\r\n$env:B = $null\r\n");
  });
});

describe("the system's authorities", () => {
  const STORED = '-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----';
  const original = Object.getOwnPropertyDescriptor(tls, 'getCACertificates');

  beforeEach(() => {
    const value = (source?: string): string[] => (source === 'system' ? [STORED] : []);
    Object.defineProperty(tls, 'getCACertificates', { value, configurable: true });
  });

  afterEach(() => {
    Reflect.deleteProperty(tls, 'getCACertificates');
    if (original) Object.defineProperty(tls, 'getCACertificates', original);
  });

  it("on Windows, the system's CAs come from the certificate store and not from /etc", () => {
    runOn('win32');
    expect(readSystemAuthorities()?.toString().trim()).toBe(STORED);
  });

  it("on macOS, the system's CAs include the keychain unless a CA file is given", () => {
    runOn('darwin');
    expect(readSystemAuthorities()?.toString()).toContain(STORED);
    expect(readSystemAuthorities({ file: 'missing' })?.toString()).not.toContain(STORED);
  });
});

describe('on macOS, the file lock', () => {
  const failLockedOpen = (code: string): void => {
    const { openSync } = fs;
    vi.spyOn(fs, 'openSync').mockImplementation((path, flags) => {
      if (typeof flags === 'number' && (flags & 0x20) !== 0) throw Object.assign(new Error(code), { code, errno: -1 });
      return openSync(path, flags);
    });
    runOn('darwin');
  };

  it('on macOS, a file counts as locked by another process if open fails with EAGAIN', () => {
    failLockedOpen('EAGAIN');
    expect(tryLockFile('package.json', 'exclusive')).toBeUndefined();
  });

  it('on macOS, tryLockFile returns held: false if the file system does not support locks', () => {
    failLockedOpen('ENOTSUP');
    expect(tryLockFile('package.json', 'exclusive')).toMatchObject({ held: false });
    expect(() => tryLockFile('missing', 'exclusive')).toThrow('no such file or directory');
  });
});
