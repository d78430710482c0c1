/** Certificate files that etcd cannot load, or does not use. */
import { chain } from '../../../../base/advice/printed-chain.ts';
import { systemCommand } from '../../../../base/index.ts';
import { onItsHost } from '../../advice/reach.ts';
import { withRenewal } from '../../advice/renewal.ts';
import { type Detection, failure, forEach, when } from '../../cause.ts';
import { isCurrent } from '../../evidence/certificates/chains.ts';
import { certificateFiles } from '../../evidence/certificates/local.ts';
import { hasKeyOf, type Unloaded } from '../../evidence/certificates/node-files.ts';
import { servedReadings } from '../../evidence/certificates/served.ts';
import { voterConditions } from '../../evidence/member-conditions.ts';
import { currentSettings } from '../../evidence/node/identity.ts';
import { timeText } from '../../times.ts';
import { fileTitle, unloadedTitle } from './titles.ts';
import { fileOf, isSet, type LocalNode } from '../../../../host/machine/facts/index.ts';
import { bare, inTurn, phrase, withPlaceholder } from '../../fix.ts';

/** The file is sound, so the setting that names it is more likely wrong than the file. */
function misnamedFile({ holds, path, role }: Unloaded, node: LocalNode): Detection | false {
  const { settings, advice } = node;
  const flags = holds === 'certificate' ? /key-file$/ : /(cert|ca)-file$/;
  const setting = settings.settings.findLast(({ flag }) => flags.test(flag) && fileOf(settings, flag) === path);
  if (holds === undefined || setting === undefined) return false;
  const stem = setting.value?.replace(/\.\w+$/, '');
  const beside = holds === 'certificate' ? [`${stem}.key`, `${stem}-key.pem`] : [];
  const key = beside.find((each) => role && hasKeyOf(node, role, settings.pathOf(each)));
  const correct = inTurn(
    key ? advice.change({ [setting.flag]: key }) : withPlaceholder('FILE', advice.change({ [setting.flag]: 'FILE' })),
    advice.reload,
    node.process ? advice.restart : advice.start,
  );
  const wanted = holds === 'certificate' ? 'key' : 'certificate';
  return {
    text: `${setting.name} names ${path}, which has a ${holds} and no ${wanted}`,
    fix: key
      ? correct
      : phrase`if that file was overwritten, restore it. Otherwise, with the ${wanted}'s file as FILE, ${correct}`,
  };
}

export const certificateInvalid = failure('certificate-invalid', {
  summary: "A certificate or key file is missing, is not in PEM format, or cannot be read by etcd's user.",
  explains: ['certificate-unreadable', 'certificate-refused', 'member-stopped'],
  certificates: forEach(certificateFiles, (fault) => {
    if (fault.kind === 'no-access')
      return {
        text: `user ${fault.user} cannot read ${fault.path}, which etcd needs for its connections`,
        fix: bare(chain(systemCommand('chown', fault.user, fault.path), systemCommand('chmod', 'u+r', fault.path))),
      };
    if (fault.kind !== 'missing' && fault.kind !== 'malformed') return false;
    return (
      misnamedFile(fault, fault.node) || {
        text: `${unloadedTitle(fault)} ${fault.path} ${fault.kind === 'missing' ? 'does not exist' : `cannot be loaded: ${fault.error}`}`,
        fix: 'restore the file in PEM format, or issue a new certificate',
      }
    );
  }),
});

export const certificateKeyMismatch = failure('certificate-key-mismatch', {
  summary: 'A certificate does not belong to its key.',
  explains: ['certificate-unreadable', 'certificate-refused', 'member-stopped'],
  certificates: withRenewal(certificateFiles, 'key-mismatch', ({ role, leaf }, renew) => ({
    text: `${fileTitle(role)} does not belong to the key ${role.key}, so every new connection that uses the certificate fails`,
    fix: phrase`copy the key that was issued with the certificate, or else: ${renew(leaf, role.part)}`,
  })),
});

export const certificateNotInUse = failure('certificate-not-in-use', {
  summary: 'The running member uses another certificate or CA than its files now have.',
  explains: ['certificate-expired', 'certificate-refused'],
  certificates: [
    when(certificateFiles, 'not-in-use', ({ role, inUse, node }, { now }) => ({
      level: isCurrent(inUse, now) ? 'warn' : 'fail',
      text: `${fileTitle(role)} is not in use, because the running member uses a different certificate, valid until ${timeText(inUse.validToDate)}`,
      fix: node.advice.restart,
    })),
    when(certificateFiles, 'authority-not-loaded', ({ path, startedAt, isRefusing, node }) => ({
      level: isRefusing ? 'fail' : 'warn',
      text: `the CA's file ${path} was changed after etcd started at ${timeText(startedAt)}. etcd reads that file only when it starts, so it ${isRefusing ? 'refuses' : 'may refuse'} the certificates of the new CA`,
      fix: phrase`${node.advice.restart}. If other members need a restart too, restart one at a time`,
    })),
    when(certificateFiles, 'refused-by-member', ({ role, caFile, node }) => {
      const limits = ['client-crl-file', 'client-cert-allowed-hostname'].filter((flag) =>
        isSet(currentSettings(node), flag),
      );
      return {
        text: `the running member refuses ${fileTitle(role)}, although the CA in ${caFile} has signed it; etcd reads that file only when it starts`,
        fix: phrase`${node.advice.restart}${limits.map((flag) => `; if that does not help, check --${flag}`).join('')}`,
        values: { path: caFile },
      };
    }),
  ],
});

export const certificateUnreadable = failure('certificate-unreadable', {
  summary: 'A member runs, but presents no certificate.',
  explains: ['member-not-serving'],
  members: when(voterConditions, 'certificate-not-loaded', ({ endpoint }) => ({
    text: `runs, but ends each TLS handshake at ${endpoint} with "internal error": it cannot load its certificate or key`,
    fix: phrase`put a matching certificate and key at its --cert-file and --key-file, readable for etcd's user; to see which file is wrong, ${onItsHost()}`,
  })),
  certificates: forEach(servedReadings, ({ state, isReached, unread }) =>
    unread.map(
      ({ url, error }) =>
        isReached && url === state.endpoint && { level: 'unknown', text: `a certificate cannot be read: ${error}` },
    ),
  ),
});
