import { expect, it } from 'vitest';
import { issueAuthority } from '../../../support/pki.ts';
import { run } from '../../../support/processes/run.ts';

// Only a new process has not loaded node:tls yet.
it("a process can use TLS after it has read a certificate's common name", async () => {
  const { cert } = await issueAuthority('first');
  const source = new URL('../../../../src/client/tls/certificate-contents.ts', import.meta.url);
  const script = `
    import { certificatesOf, commonNameOf } from ${JSON.stringify(source)};
    console.log(commonNameOf(certificatesOf(${JSON.stringify(cert)})[0]));
    (await import('node:tls')).createSecureContext();`;
  const { exitCode, stdout } = await run({
    argv: [process.execPath, '--input-type=module', '-e', script],
  });
  expect([exitCode, String(stdout)]).toEqual([0, 'first\n']);
});
