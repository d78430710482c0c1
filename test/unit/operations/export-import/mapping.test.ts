import { describe, expect, it, vi } from 'vitest';
import { crc32c } from '../../../../src/base/crc32c.ts';
import type { Message } from '../../../../src/base/index.ts';
import { requireUniqueKeys } from '../../../../src/operations/export-import/index.ts';
import { textOf, warningsIn } from '../../../support/advice.ts';
import { pairsOf } from './importing.ts';

const valueOf = async (file: string, fileName = ''): Promise<string | undefined> =>
  new Map(await pairsOf(file, { fileName })).get('k');

describe('the values of a mapping', () => {
  it.each([
    ['k: {mode: 0640, zip: 01097, phone: +15550100}', '{"mode":"0640","zip":"01097","phone":"+15550100"}'],
    ['k: [-.5, +1., 0x10, 0o7, 1_000, .inf, .nan, 1.2.3]', '["-.5","+1.","0x10","0o7","1_000",".inf",".nan","1.2.3"]'],
    ['k: [0.12345678901234567890, 1e400, 1.10, -0, "1", !!str 2]', '[0.12345678901234567890,1e400,1.10,-0,"1","2"]'],
    ['k:\n- true\n- False\n- null\n- ~\n-\n- no\n- {a: }', '[true,false,null,null,null,"no",{"a":null}]'],
    ['k: {b: 1, 007: 2, 2: 3, True: 4, "1": 5}', '{"b":1,"007":2,"2":3,"True":4,"1":5}'],
    ['{"k": {"b": 449988776655443321, "2": [1.0, {}, [], "\\u00e9"]}}', '{"b":449988776655443321,"2":[1.0,{},[],"é"]}'],
    ['b: &b {x: 1, 3: 4}\nk: {<<: *b, 2: a, x: 5, "<<": b}', '{"x":5,"3":4,"2":"a","<<":"b"}'],
    ['b: &b {k: 1.10}\n<<: *b', '1.10'],
    ['a: &a\nk: *a', ''],
    ['k: [a: 1, b, c: <<]', '[{"a":1},"b",{"c":"<<"}]'],
    ['? k\n: v', 'v'],
    ['k: {\n  "a": 1\n}', '{"a":1}'],
    ['k: "one\n  two"', 'one two'],
    ['k:\n- a: "one\n    two"\n- [\n  "b\n  c"]', '[{"a":"one two"},["b c"]]'],
    ['k: "a"# comment', 'a'],
    ['k: say "hi" // twice', 'say "hi" // twice'],
    ['k: [http://a/b, /*, say "hi"]', '["http://a/b","/*","say \\"hi\\""]'],
    ['"k": 1,000', '1,000'],
    ['{k: "1", b: 2,}', '1'],
    ["{'k': 'say \"hi\"'}", 'say "hi"'],
    ['---\n{"k": 1, b: 2,}', '1'],
    ['k: 1\n---\n', '1'],
    ['---\n# empty\n---\nk: 1\n...\n---\n# end', '1'],
    ['{"k": 1}\n---\n', '1'],
    [`${'# a comment\n'.repeat(341)}a-long-key: 2\nk: 1`, '1'],
  ])('import reads the value of a mapping as it is written (%#)', async (file, value) => {
    expect(await valueOf(file)).toBe(value);
  });

  it('the name of the file decides whether text in braces is JSON or YAML', async () => {
    expect(await valueOf('{"k": 1, b: 2}', 'a.yml')).toBe('1');
    expect(await valueOf('{k:1}', 'a.json')).toBe('1');
    expect(await valueOf('k: 1', 'a.json')).toBe('1');
  });

  it('import keeps all keys of a large file, and all items of a long list', async () => {
    const numbers = Array.from({ length: 5000 }, (_, at) => at);
    const file = JSON.stringify({ ...Object.fromEntries(numbers.entries()), k: numbers });
    expect(await pairsOf(file)).toEqual([...numbers.map((at) => [`${at}`, `${at}`]), ['k', JSON.stringify(numbers)]]);
  });

  it('import stores null as text, and warns once', async () => {
    const onWarning = vi.fn<(message: Message) => void>();
    expect(await pairsOf('{"a": 1,\n"k": null, "l": null}', { onWarning })).toContainEqual(['k', 'null']);
    expect(warningsIn(onWarning.mock.calls)).toEqual([
      [expect.stringContaining('line 2: null is stored as the text "null"')],
    ]);
  });

  it.each([
    ['{"a": 1,\n"k": "a\ufffd"}', /line 2\b.*U\+FFFD/],
    ['a: # none\nk: #s3cret', /line 2\b.*as a comment/],
  ])('import refuses %j, and names the line', async (file, message) => {
    await expect(pairsOf(file)).rejects.toThrow(message);
  });

  it.each([
    ['{"k": "\\ufffd"}', '\ufffd'],
    ['k: # none', ''],
    ['k:\n- #first\n  a: 1\n- # none\n', '[{"a":1},null]'],
    ['k: &unused "a"', 'a'],
    ['k: &unused\n  a: 1', '{"a":1}'],
    ['k: [&a b, *a]', '["b","b"]'],
    ['k: |\n  -----BEGIN KEY-----\n  -----BEGIN KEY----- a\n', '-----BEGIN KEY-----\n-----BEGIN KEY----- a\n'],
    ['k: |\n  -----BEGIN KEY----- \n  a\n', '-----BEGIN KEY----- \na\n'],
    ["k: '-----BEGIN KEY-----\n\n  a'", '-----BEGIN KEY-----\na'],
    ['k: red #ff0000', 'red'],
    ['k: #first\n  a: 1', '{"a":1}'],
  ])('import accepts %j without a warning', async (file, value) => {
    const onWarning = vi.fn<(message: Message) => void>();
    expect(await pairsOf(file, { onWarning })).toEqual([['k', value]]);
    expect(onWarning).not.toHaveBeenCalled();
  });
});

describe('a mapping that is written by hand, and has only one meaning', () => {
  it.each([
    ['{"k": [1, 2,],\n}', '[1,2]'],
    ['// keys: 1\n{"k": 80 /* port */, // "k": 2\r\n # "k": 3\n"b": 1}', '80'],
    ['{"k": "http://a/#b /* c */"}', 'http://a/#b /* c */'],
    [`{"a": 1, 'k': {/b/c: 'x', d:1.10, e: True}}`, '{"/b/c":"x","d":1.10,"e":true}'],
    [
      '{"k": {"mode": 0640, "url": http://db1:80/a, "hosts": [a, b]}}',
      '{"mode":"0640","url":"http://db1:80/a","hosts":["a","b"]}',
    ],
    ['{"k": "a\tb"}', 'a\tb'],
    ['k: "one\ntwo"\nb: 1', 'one two'],
    [`k: '{\n"a": 1,\n"b": 2}'\nb: 1`, '{ "a": 1, "b": 2}'],
  ])('import reads %j', async (file, value) => {
    expect(await valueOf(file)).toBe(value);
  });

  it.each([
    ['health: /healthz', '-'],
    ['code: 404\nmessage: not found', '-'],
    ['name: shop\nprefix: /shop\nkeys: 3', '-'],
    ['error: /error.html', 'site.yaml'],
    ['User: u\nRoles: r', 'site.yml'],
    ['Name: a\nLabels: b\nAnnotations: c\nClient Version: 2', 'site.yaml'],
  ])('import reads the YAML %j from %s, although another program prints these names', async (file, fileName) => {
    expect((await pairsOf(file, { fileName })).map((pair) => pair.join(': ')).join('\n')).toBe(file);
  });
});

describe('a mapping that would not be stored as it is written', () => {
  it.each([
    ['{\n/* a\nb */ "a":1 // secret\n"b":2}', 'JSON: line 4: expected a comma or "}"'],
    ['{\n"a":1\n"b":"secret"\n}', 'JSON: line 3: expected a comma or "}"'],
    ['{"a": 1, b: secret\nc: 2}', 'JSON: line 2: expected a comma or "}"'],
    [`{"a": ['secret''b']}`, 'JSON: line 1: expected a comma or "]"'],
    ['{"a": 1,,}', 'JSON: line 1: expected a key in double quotes'],
    ['{"a": 1 /* secret}', 'JSON: line 1: a comment is not closed'],
    ['{"a": [truefalse]}', 'JSON: line 1: expected a string in double quotes'],
    ['{"a": undefined}', 'JSON: line 1: expected a string in double quotes'],
    [`{"a": 'secret\\n'}`, 'JSON: line 1: expected a string in double quotes'],
    ['{a": 1}', 'JSON: line 1: expected a key in double quotes'],
    ['{“a”: “secret”}', 'JSON: line 1: expected a key in double quotes'],
    ['{"a": "secret\n", "b": 1}', 'JSON: line 1: a string is not closed in its line'],
    ['{"a": "C:\\secret"}', 'JSON: line 1: a string has an invalid escape'],
    ['{"a": {"b": 1,\n"b": 2}}', 'JSON: line 2: the key "b" appears twice'],
    ['{"a": 1}\n{"b": 2}', 'JSON: line 2: a second object follows the first'],
    ['{"a": 1} secret', 'JSON: line 1: expected the end of the file'],
    ['{"a":\n"\\ud800"}', 'JSON: line 2: an escape stands for half of a character'],
    [`{"a": ${'['.repeat(600)}`, 'JSON: line 1: a value is nested deeper than 500 levels'],
    ['a: 1\nb: "\\ud800"', 'YAML: line 2: an escape stands for half of a character'],
    ['"a": 1,\n"b": 2', 'YAML: line 1: the line is a member of a JSON object'],
    ['a: 1\nb: {"x":1\n  "y":2}', 'YAML: line 2: the JSON in this line lacks a comma or a quote'],
    ['a: {"x": [1\n  2]}', 'YAML: line 1: the JSON in this line lacks a comma or a quote'],
    ['a: {x: 1 // secret\n  }', 'YAML: line 1: YAML reads // and /* as text'],
    ['a: 1\n// b: secret', 'YAML: line 2: YAML reads // and /* as text'],
    ['a: 1\nb: {{ secret }}', 'YAML: line 2: the {{ … }} of a template is not filled in'],
    ['a: 1\n[b, c]: 2', 'YAML: line 2: a key is a map or a list'],
    ['a: [1, [b]: 2]', 'YAML: line 1: a key is a map or a list'],
    ['a: {secret}', 'YAML: line 1: a key has no value'],
    ['{a:1, b:2}', 'YAML: line 1: a key has no value'],
    ['a: {: 1}', 'YAML: line 1: a key is missing'],
    ['a: &secret\nb: 1', 'YAML: line 1: YAML reads a word that begins with "&" as an anchor'],
    ['a: *secret', 'YAML: line 1: YAML reads a word that begins with "*" as an alias'],
    ['a: !secret', 'YAML reads a word that begins with "!" as a tag'],
    ['a: !\nb: 1', 'YAML: line 1: YAML reads "!" as a tag'],
    ['a: "secret\nb: 5"', 'YAML: line 1: a quote is not closed'],
    ['a:\n\u00a0\u00a0b: 1', 'YAML: line 2: a key begins with an invisible character'],
    ['a: 1\n\ufeffb: 1', 'YAML: line 2: a key begins with an invisible character'],
    ['a: {<<: 1}', 'YAML: line 1: the value of << is no mapping'],
    ['a: 1\n---\nb: 2', 'YAML: line 3: a second document begins'],
    ['k: &k [*k]', 'YAML: line 1: a value contains itself'],
    ['k: &k\n  a: 1\n  <<: *k', 'YAML: line 3: a value contains itself'],
    ['a:\n  - "secret\n  - b"', 'YAML: line 2: a quote is not closed'],
    ['a: "b"#secret', 'YAML: line 1: text that begins with "#" follows a value'],
    ['a:\n  - b\n  -\n - c', 'YAML: line 4: bad indentation'],
    ['a: {b,: 1}', 'YAML: line 1: a key has no value'],
    ['a:\n  b:\u00a01', 'YAML: line 2: a no-break space follows a colon'],
    ['---a: 1', 'YAML: line 1: text follows --- without a space'],
    ['a: 1\n?', 'YAML: line 2: a key is missing'],
    ['a: 1\nb: "-----BEGIN KEY-----\nsecret\n-----END KEY-----"', 'YAML: line 2: YAML joins the lines'],
    ["a: '-----BEGIN KEY-----\r\n  secret\r\n  -----END KEY-----'", 'YAML: line 1: YAML joins the lines'],
    ['a: -----BEGIN KEY-----\n  secret\n  -----END KEY-----', 'YAML: line 1: YAML joins the lines'],
    ['a: >\n  -----BEGIN KEY-----\n  secret\n  -----END KEY-----', 'YAML: line 1: YAML joins the lines'],
    ['a: 1\npw: &secret def', 'YAML: line 2: YAML reads a word that begins with "&"'],
    ['a:\n  - &secret 12', 'YAML: line 2: YAML reads a word that begins with "&"'],
    ['a: [&secret b]', 'YAML: line 1: YAML reads a word that begins with "&"'],
    ['a:\n- #secret\n- b', 'YAML: line 2: YAML reads a word that begins with "#"'],
    ['a:\n  - b\n  - #secret\nc: 1', 'YAML: line 3: YAML reads a word that begins with "#"'],
    ['a:\n  - b\n  - #secret', 'YAML: line 3: YAML reads a word that begins with "#"'],
    ['# nothing', 'YAML: it has only comments'],
  ])('import refuses a mapping with its line and cause, and quotes no value (%#)', async (file, cause) => {
    await expect(pairsOf(file)).rejects.toThrow(cause);
    await expect(pairsOf(file)).rejects.not.toThrow('secret');
  });

  it.each([
    ['{"hash":41,"revision":7,"totalKey":16,"totalSize":20480}', 'another command of etcdctl'],
    ['{"cluster_id":1,"member_id":2,"revision":7,"raft_term":2,"leases":[]}', 'another command of etcdctl'],
    ['header:\n  cluster_id: 1\n  member_id: 2\n', 'another command of etcdctl'],
    ['User: u\nRoles: r\n', 'another command of etcdctl'],
    ['etcdctl version: 3.3.15\nAPI version: 3.3\n', 'the version of a program'],
    ['{"health":"true"}', "a response of etcd's HTTP API"],
    ['{"key":"/a","value":"1"}\n{"key":"/b","value":"2"}\n', 'a line of an export or a dump'],
    ['Defaulted container "etcd" out of: etcd, init\n/a: 1\n', 'a message of kubectl'],
    ['Name:  etcd\nLabels:  <none>\nAnnotations:  <none>\n', 'the output of kubectl'],
    ['[\n\t{\n\t\t"key": "a",\n\t\t"flags": 0,\n\t\t"value": "MQ=="\n\t}\n]', "a list of Consul's keys"],
    ['```yaml\na: 1\n```', 'a code block of Markdown'],
    ['[db]\nhost = "db1"\n', 'TOML or an INI file'],
    ['AUTH_HEADER=Authorization: Bearer abc\n', 'lines of the form KEY=VALUE'],
    ['export motd=Note: closed\n', 'lines of the form KEY=VALUE'],
    ['# env\nHOST=db1:5432\n', 'lines of the form KEY=VALUE'],
    [Buffer.from('fffe000061000000', 'hex'), 'UTF-32'],
  ])('import names the output of another program that it refuses (%#)', async (file, what) => {
    await expect(pairsOf(file)).rejects.toThrow(what);
  });

  it.each(['health: ok\nport: 1', 'header: {title: a}\nb: 1', 'a: {apiVersion: v1, kind: Pod}\nb: 1', 'a=b: 1\nb: 1'])(
    'import accepts %j, which only resembles the output of another program',
    async (file) => {
      expect(await pairsOf(file)).toHaveLength(2);
    },
  );
});

describe('flattening', () => {
  it('each leaf becomes a key with a leading slash, and keeps its text', async () => {
    const file = 'db:\n  mode: 0640\n  on: True\n  none:\n/up/:\n  /list: [a, {b: 1.10}, []]\n  map: {}\n';
    expect(await pairsOf(file, { flatten: true })).toEqual([
      ['/db/mode', '0640'],
      ['/db/on', 'True'],
      ['/db/none', ''],
      ['/up/list/0', 'a'],
      ['/up/list/1/b', '1.10'],
      ['/up/list/2', '[]'],
      ['/up/map', '{}'],
    ]);
  });

  it('flattening names the empty maps and lists that it stores', async () => {
    const onWarning = vi.fn<(message: Message) => void>();
    await pairsOf('a: "{}"', { flatten: true, onWarning });
    await pairsOf('shop:\n  tls: {}\n  hosts: []\n', { flatten: true, onWarning });
    expect(warningsIn(onWarning.mock.calls)).toEqual([
      [expect.stringMatching(/: 2$/), ['/shop/tls = {}', '/shop/hosts = []', expect.stringMatching(/^hint: /)]],
    ]);
  });

  it('an export cannot be flattened', async () => {
    const file = '{"etcdctl":1}\n{"key":"a","value":"{}"}\n{"end":1}';
    await expect(pairsOf(file, { flatten: true })).rejects.toThrow('the keys of an export are not nested');
  });
});

it('two different keys with the same checksum are no duplicates', () => {
  // Any bytes followed by their own checksum have the same checksum.
  const keys = ['b', 'a'].map((name) => {
    const key = Buffer.from(name.padEnd(5));
    key.writeUInt32LE(crc32c(key.subarray(0, 1)), 1);
    return { key };
  });
  expect(new Set(keys.map(({ key }) => crc32c(key))).size).toBe(1);
  expect(() => requireUniqueKeys(keys)).not.toThrow();
  expect(() => requireUniqueKeys([...keys, ...keys])).toThrow('twice');
});

it.each([
  ['motd=Note: closed', 1],
  ['a: 1\nMOTD=Note: closed', 1],
  ['"CN=admin": 1', 0],
  ['a:\n  CN=admin: 1', 0],
  ['/data/year=2020: 1\n', 0],
])('import warns of a line of the document that may mean KEY=VALUE: %j', async (file, count) => {
  const warnings: string[] = [];
  await pairsOf(file, { onWarning: ({ text }) => warnings.push(textOf(text)) });
  expect(warnings).toEqual(Array.from({ length: count }, () => expect.stringContaining('KEY=VALUE')));
});

describe('the limits of YAML', () => {
  const lines = (count: number, line: (at: number) => string): string =>
    Array.from({ length: count }, (_, at) => `${line(at)}\n`).join('');
  const defaults = (count: number): string => `d: &d\n${lines(count, (at) => `  s${at}: 1`)}`;

  it('600 entries may merge 20 defaults each', async () => {
    expect(await pairsOf(defaults(20) + lines(600, (at) => `e${at}: {<<: *d}`), { flatten: true })).toHaveLength(
      12_020,
    );
  });

  it.each([
    [defaults(1000) + lines(10, (at) => `e${at}: {<<: [${'*d,'.repeat(100)}]}`), 'more than 1,000,000 keys are merged'],
    [`${defaults(1)}e: {<<: [${'*d,'.repeat(101)}]}`, 'more than 100 mappings are merged'],
    [`a: ${'['.repeat(101)}`, 'nested deeper than 100 levels'],
    [`<<:\n x:\n - &a0 []\n${lines(600, (at) => ` - &a${at + 1} [*a${at}]`)}x: *a600`, 'deeper than 500 levels'],
  ])('the refusal of a file names the limit that it exceeds (%#)', async (file, limit) => {
    await expect(pairsOf(file)).rejects.toThrow(limit);
  });
});
