import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { readPastedText } from '../../../src/cli/connection/pasted/pasted-text.ts';
import { pastedForms } from '../../support/pasted-forms.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

/** A fake etcdctl that records the connection settings that it receives. */
const recorder = `#!/bin/bash
cacert=$ETCDCTL_CACERT cert=$ETCDCTL_CERT key=$ETCDCTL_KEY user=$ETCDCTL_USER endpoints=
while [ $# != 0 ] && [ "$1" != -- ]; do
  case $1 in
    --*=*) set -- "\${1%%=*}" "\${1#*=}" "\${@:2}"; continue;;
    --endpoints) endpoints=\${endpoints:+$endpoints,}$2;;
    --cacert|--cert|--key|--user) declare "\${1#--}=$2";;
  esac
  shift
done
printf %s "\${endpoints:-$ETCDCTL_ENDPOINTS}|$cacert|$cert|$key|$user" >received
`;

it.each(pastedForms)(
  'context add extracts the same connection settings that bash would pass to etcdctl: %s',
  (...[, text = '', use = '']) => {
    const cwd = temporaryFolder('pasted-');
    writeFileSync(join(cwd, 'etcdctl'), recorder, { mode: 0o755 });
    const env = { PATH: `${cwd}:/usr/bin:/bin` };
    spawnSync('bash', ['--norc', '-O', 'expand_aliases', '-c', `${text}\n${use}`], { cwd, env, stdio: 'ignore' });
    const { endpoints, cacert, cert, key, user } = readPastedText(Buffer.from(text), env).connection;
    expect([endpoints?.join(','), cacert, cert, key, user].join('|')).toBe(readFileSync(join(cwd, 'received'), 'utf8'));
  },
);
