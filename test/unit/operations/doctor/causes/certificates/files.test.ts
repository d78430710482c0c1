import { settingsOf } from '../../node-facts.ts';
import { describeCause } from '../describe-cause.ts';
import { clientUrl, cluster, failedWith, failing, fails, isUnknown, peerUrl, warns, withThird } from '../scenes.ts';
import { issue, serving, sound, withFiles } from './pki.ts';

const [renewed, expired] = [await issue(), await issue({ to: -1 })];

describeCause('certificate-invalid', {
  reports: {
    'a missing file': [withFiles({ 'peer.crt': undefined }), fails('m1', { path: 'peer.crt' })],
    'a file that is not in PEM format': [withFiles({ 'peer.crt': 'text' }), fails('m1', { path: 'peer.crt' })],
    'a setting for the key that names the certificate': [
      withFiles({}, { settings: settingsOf({ 'cert-file': 'server.crt', 'key-file': 'server.crt' }) }),
      { edits: [{ flag: 'key-file', value: 'server.key' }] },
    ],
    'such a setting, if the key beside the certificate belongs to another certificate': [
      withFiles(
        { 'server.key': renewed.key },
        { settings: settingsOf({ 'cert-file': 'server.crt', 'key-file': 'server.crt' }) },
      ),
      { edits: [{ flag: 'key-file', value: 'FILE' }] },
    ],
    'a setting for the certificate that names a key': [
      withFiles({ 'peer.crt': sound.key }),
      { text: '--peer-cert-file names peer.crt, which has a key and no certificate' },
    ],
    'a key that the user of etcd cannot read': [
      withFiles({}, { deniedReader: (path) => (path === 'peer.key' ? 'etcd' : undefined) }),
      {
        ...fails('m1', { path: 'peer.key' }),
        text: 'user etcd cannot read peer.key, which etcd needs for its connections',
        fix: 'chown etcd peer.key && chmod u+r peer.key',
      },
    ],
  },
  ignores: {
    'a PEM file with a title and CRLF line ends': withFiles({
      'peer.crt': `m1\n${sound.cert}`.replaceAll('\n', '\r\n'),
    }),
  },
});

describeCause('certificate-key-mismatch', {
  reports: {
    'a renewed certificate beside the old key': [
      withFiles({ 'peer.crt': renewed.cert }),
      fails('m1', { path: 'peer.crt' }),
    ],
  },
  ignores: {
    'a renewed certificate beside its own key': withFiles({ 'peer.crt': renewed.cert, 'peer.key': renewed.key }),
  },
});

const renewedWhileServing = (cert: string) =>
  withFiles({ 'server.crt': renewed.cert, 'server.key': renewed.key }, {}, { certificate: serving(cert) });

describeCause('certificate-not-in-use', {
  reports: {
    'a member that serves the old certificate': [renewedWhileServing(sound.cert), warns('m1', { path: 'server.crt' })],
    'a member that serves the old certificate after it has expired': [renewedWhileServing(expired.cert), fails('m1')],
  },
  ignores: { 'a member that serves the renewed certificate': renewedWhileServing(renewed.cert) },
});

const handshakeEnds = (alert: string) =>
  withThird(failing(3, { error: failedWith(`the TLS handshake failed: tlsv1 alert ${alert}`) }));
const unreadAt = (failingUrl: string) =>
  cluster(undefined, {
    certificate: async (url) => (url === failingUrl ? Promise.reject(new Error('closed')) : undefined),
  });

describeCause('certificate-unreadable', {
  reports: {
    'a handshake that ends with an internal error': [handshakeEnds('internal error'), fails('m3', { id: '3' })],
    'a serving member whose certificate cannot be read': [
      unreadAt(clientUrl(3)),
      { ...isUnknown('m3'), check: 'certificates' },
    ],
  },
  ignores: {
    'a handshake that ends with another alert': handshakeEnds('protocol version'),
    'a peer port that this client cannot reach': unreadAt(peerUrl(3)),
  },
});
