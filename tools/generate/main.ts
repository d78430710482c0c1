// Generates the codecs in src/protocol/wire/gen from the .proto files in src/protocol/wire/proto.
// The result is committed; test/integration/package/generated.test.ts regenerates it into
// a scratch folder (first argument) and compares.
import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { installPrograms } from '../install-programs.ts';
import { root } from '../project.ts';
import { adaptCodec } from './codecs.ts';
import { enumsText, type FileDescriptor, messagesText, schemaText, shapesOf } from './shapes.ts';

const out = process.argv[2] ?? 'src/protocol/wire/gen';
const programs = installPrograms();
const buf = `${programs}/@bufbuild/buf/bin/buf`;
const template = {
  version: 'v2',
  plugins: [
    {
      local: ['node', `${programs}/ts-proto/protoc-gen-ts_proto`],
      out,
      opt: [
        'forceLong=bigint', // ids and revisions exceed 2^53
        'enumsAsLiterals=true', // plain objects: the source must stay erasable
        'unrecognizedEnum=false',
        'snakeToCamel=false', // the wire names are the names users know from JSON output
        'outputJsonMethods=false',
        'outputPartialMethods=true',
        'outputServices=none',
        'useExactTypes=false',
        'esModuleInterop=true',
        'importSuffix=.ts',
        'removeEnumPrefix=true',
      ],
    },
  ],
  inputs: [{ directory: 'src/protocol/wire/proto' }],
};

execFileSync(process.execPath, [buf, 'generate', '--template', JSON.stringify(template)], {
  cwd: root,
  stdio: 'inherit',
});

const directory = resolve(root, out);
for (const name of readdirSync(directory, { recursive: true, encoding: 'utf8' })) {
  const path = join(directory, name);
  if (path.endsWith('.ts')) writeFileSync(path, adaptCodec(readFileSync(path, 'utf8')));
}

const files = describeMessages();
const { messages, enums } = shapesOf(files);
// The shapes of the messages that clients exchange, for reading and writing them as JSON.
writeFileSync(join(directory, 'schema.ts'), schemaText(messages, enums));
// The enum values again in a separate file, so that a module that needs only a number loads no codec.
writeFileSync(join(directory, 'enums.ts'), enumsText(enums));
// The types of the messages without their codecs, for the same reason.
writeFileSync(join(directory, 'messages.ts'), messagesText(files));

/** Returns buf's descriptors of the .proto files, as JSON. */
function describeMessages(): FileDescriptor[] {
  const args = ['build', 'src/protocol/wire/proto', '--as-file-descriptor-set', '-o', '-#format=json'];
  const output = execFileSync(process.execPath, [buf, ...args], {
    cwd: root,
    maxBuffer: 1 << 26,
  });
  return JSON.parse(output.toString()).file.filter(({ name }: FileDescriptor) => name.startsWith('rpc/'));
}
