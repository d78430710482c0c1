/** The fix of each code is followed on real etcd by a row among the incidents, or this list says why it is not. */
import { readdirSync, readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { catalogue } from '../../../../src/operations/doctor/catalogue.ts';
import type { FindingCode } from '../../../../src/operations/doctor/codes.ts';

type Reason =
  /** The screen shows the fix of this cause instead, and a row follows that fix. */
  | { readonly symptomOf: FindingCode }
  /** The fix changes nothing. */
  | { readonly noStep: string }
  /** A row cannot build the fault. `followedIn` is a test with other means that follows the fix. */
  | { readonly needs: string; readonly followedIn?: string };

const ENDINGS = 'test/real-node/doctor-endings.test.ts';
const KUBERNETES = 'test/slow/kubernetes/incidents.test.ts';
const INCIDENTS = 'test/integration/operations/doctor/incidents';

const WITHOUT_ROW: Partial<Record<FindingCode, Reason>> = {
  'certificate-refused': { symptomOf: 'certificate-untrusted' },
  'certificate-unreadable': { symptomOf: 'certificate-invalid' },
  'learner-without-leader': { symptomOf: 'no-leader' },
  'member-cut-off': { symptomOf: 'peer-url-unreachable' },
  'member-lagging': { symptomOf: 'slow-wal-fsync' },
  'member-not-serving': { symptomOf: 'peer-url-differs' },
  'member-without-leader': { symptomOf: 'no-leader' },
  'peers-unreachable': { symptomOf: 'no-leader' },
  'read-failed': { symptomOf: 'member-down' },
  'slow-requests': { symptomOf: 'expensive-reads' },

  'alarm-other': { noStep: 'it lists the alarms' },
  'leaders-differ': { noStep: 'it runs doctor again' },
  'log-not-understood': { noStep: 'it reads the log, and inspects the files' },
  'member-moved': { noStep: 'it leaves etcd stopped' },
  'member-stopping': { noStep: 'it waits for the end of the shutdown' },
  'object-not-decoded': { noStep: 'it lists the objects with kubectl' },
  'terms-differ': { noStep: 'it runs doctor again, and looks at the network' },

  'cgroup-drivers-differ': { needs: 'a kubelet on a host with cgroup v2 alone, where the real node may not start' },
  'clock-differs': { needs: 'a second wall clock, which no namespace of Linux provides' },
  'data-disk-missing': { needs: 'an fstab and mounts', followedIn: 'test/real-node/doctor-stores.test.ts' },
  'data-not-writable': { needs: 'a second user', followedIn: 'test/real-node/docker.test.ts' },
  'downgrade-in-progress': { needs: 'etcd 3.6, or a 3.4 that opens the data of 3.5, and neither is packaged' },
  'gateway-off': { needs: 'etcd 3.4, on which the rows do not run', followedIn: `${INCIDENTS}/gateway.test.ts` },
  'memory-limit': { needs: 'a real supervisor', followedIn: ENDINGS },
  'namespace-stuck': { needs: 'an API server', followedIn: KUBERNETES },
  'never-started': { needs: 'a real supervisor', followedIn: ENDINGS },
  'objects-without-namespace': { needs: 'an API server', followedIn: KUBERNETES },
  'probe-fails': { needs: 'a real kubelet', followedIn: ENDINGS },
  'restart-loop': { needs: 'a real supervisor', followedIn: ENDINGS },
};

const withRow = readdirSync(INCIDENTS)
  .filter((name) => name.endsWith('.test.ts'))
  .flatMap((name) => [...readFileSync(`${INCIDENTS}/${name}`, 'utf8').matchAll(/^ {4}code: '(.*)',$/gm)])
  .map(([, code]) => code);

it("each of doctor's codes has either a row among the incidents, or a reason why it has no row", () => {
  const codes = catalogue.map(({ code }) => code);
  expect(codes.filter((code) => withRow.includes(code) === code in WITHOUT_ROW)).toEqual([]);
});

it.each(Object.entries(WITHOUT_ROW).flatMap(([code, reason]) => ('symptomOf' in reason ? { code, ...reason } : [])))(
  'the catalogue has $code as a symptom of $symptomOf, which has a row',
  ({ code, symptomOf }) => {
    expect(catalogue.find((cause) => cause.code === symptomOf)?.explains).toContain(code);
    expect(withRow).toContain(symptomOf);
  },
);

it('each test that stands in for a row names the code', () => {
  const lacking = Object.entries(WITHOUT_ROW).filter(
    ([code, reason]) => 'followedIn' in reason && !readFileSync(reason.followedIn ?? '', 'utf8').includes(`'${code}'`),
  );
  expect(lacking).toEqual([]);
});
