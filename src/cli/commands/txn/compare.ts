import { scanWord, skipSpaces } from '../../../base/go/space.ts';
import { scanQuoted } from '../../../base/go/unquote.ts';
import { hint, parseInt64, quote } from '../../../base/index.ts';
import { type Compare, Compare_CompareResult, Compare_CompareTarget, type Init } from '../../../protocol/wire/index.ts';
import { invalidInput, validValues } from '../../errors/errors.ts';

const results: Readonly<Record<string, Compare_CompareResult>> = {
  '=': Compare_CompareResult.EQUAL,
  '>': Compare_CompareResult.GREATER,
  '<': Compare_CompareResult.LESS,
  '!=': Compare_CompareResult.NOT_EQUAL,
};

type Target = 'version' | 'create' | 'mod' | 'value' | 'lease';

const targets: Readonly<Record<string, Target>> = {
  ver: 'version',
  version: 'version',
  c: 'create',
  create: 'create',
  m: 'mod',
  mod: 'mod',
  val: 'value',
  value: 'value',
  lease: 'lease',
};

const targetNumbers: Readonly<Record<Target, Compare_CompareTarget>> = {
  version: Compare_CompareTarget.VERSION,
  create: Compare_CompareTarget.CREATE,
  mod: Compare_CompareTarget.MOD,
  value: Compare_CompareTarget.VALUE,
  lease: Compare_CompareTarget.LEASE,
};

const ORDER_HINT = hint`comparisons come first, and end with an empty line. Without a comparison, begin with an empty line`;
const QUOTES_HINT = hint`the key and the value need double quotes, even for a number, as in version("key") = "0"`;

/**
 * Parses a compare line: `TARGET("key") OP "value"`, e.g. `mod("k1") > "0"`. Lease IDs are hexadecimal, as in Go's
 * etcdctl after 3.7. Up to 3.7, Go's etcdctl panics on a lease comparison.
 * @throws {CliError} exit code 3 with etcdctl's message
 */
export function parseCompare(line: string): Init<Compare> {
  const paren = line.indexOf('(');
  if (paren < 0) throw invalidInput(`malformed comparison: ${line}`, [ORDER_HINT]);
  const targetText = line.slice(0, paren);
  const { key, operator, value } = scanCompare(line, targetText, paren + 1);
  const target = Object.hasOwn(targets, targetText) ? targets[targetText] : undefined;
  if (target === undefined)
    throw invalidInput(
      `malformed comparison: ${line} (unknown target ${targetText})`,
      validValues(Object.keys(targetNumbers), 'targets'),
    );
  const result = Object.hasOwn(results, operator) ? results[operator] : undefined;
  if (result === undefined) {
    throw invalidInput(`malformed comparison: ${line} (unknown operator ${operator}, want one of = != < >)`);
  }
  return { key, result, target: targetNumbers[target], ...operand(line, target, value) };
}

interface Scanned {
  readonly key: Uint8Array;
  readonly operator: string;
  readonly value: Uint8Array;
}

/** Parses like fmt.Sscanf with `%q) %s %q`. The error message contains the values parsed before the failure. */
function scanCompare(line: string, target: string, from: number): Scanned {
  let key: Uint8Array = new Uint8Array();
  let operator = '';
  try {
    const keyQuote = scanQuoted(line, skipSpaces(line, from));
    key = keyQuote.bytes;
    const operatorAt = skipSpaces(line, keyQuote.next + 1);
    if (line[keyQuote.next] !== ')' || operatorAt === keyQuote.next + 1) throw new Error('input does not match format');
    operator = scanWord(line.slice(operatorAt));
    const value = scanQuoted(line, skipSpaces(line, operatorAt + operator.length)).bytes;
    return { key, operator, value };
  } catch {
    throw invalidInput(`malformed comparison: ${line}; got ${target}(${quote(key)}) ${operator} ""`, [
      /^(get|put|del) /.test(line) ? ORDER_HINT : QUOTES_HINT,
    ]);
  }
}

function operand(line: string, target: Target, value: Uint8Array): Init<Compare> {
  if (target === 'value') return { value };
  const text = Buffer.from(value).toString();
  try {
    if (target === 'lease') return { lease: parseInt64(text, 16) };
    const number = parseInt64(text);
    if (target === 'version') return { version: number };
    return target === 'create' ? { create_revision: number } : { mod_revision: number };
  } catch {
    throw invalidInput(`invalid txn compare request: ${line}`);
  }
}
