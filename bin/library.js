// The main entry point of the package, for both `import` and `require`. The exports are listed here, because for
// `import` Node.js would otherwise scan the whole bundle for their names.
try {
  const {
    AlarmAction,
    AlarmType,
    DowngradeAction,
    EtcdError,
    PermissionType,
    StartError,
    bytes,
    connect,
    json,
    keyBytes,
    keyRange,
    startCluster,
    startMember,
    text,
    useCluster,
  } = require('../dist/library/index.cjs');
  module.exports = {
    AlarmAction,
    AlarmType,
    DowngradeAction,
    EtcdError,
    PermissionType,
    StartError,
    bytes,
    connect,
    json,
    keyBytes,
    keyRange,
    startCluster,
    startMember,
    text,
    useCluster,
  };
} catch (error) {
  const script = require('node:path').join(__dirname, '..', 'dist', 'library', 'index.cjs');
  if (error.code !== 'MODULE_NOT_FOUND' || require('node:fs').existsSync(script)) throw error;
  throw new Error(`etcdctl: ${require('./not-built.js')(script)}`, { cause: error });
}
