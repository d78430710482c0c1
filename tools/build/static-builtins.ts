// Replaces src/base/builtins.ts in the ES modules for bundlers, which have no `require`.
import crypto from 'node:crypto';
import net from 'node:net';
import tls from 'node:tls';
import tty from 'node:tty';
import util from 'node:util';
import type { builtins as lazyBuiltins } from '../../src/base/builtins.ts';

export const builtins: typeof lazyBuiltins = { crypto, net, tls, tty, util };
