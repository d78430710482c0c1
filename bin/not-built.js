// Builds the error message for a launcher whose built script is missing. The advice depends on where the package is
// installed.
const { existsSync } = require('node:fs');
const path = require('node:path');

const PACKED = '"./$(npm pack --silent --allow-git=all GIT_URL)"';

function cause() {
  const root = path.dirname(__dirname);
  const modules = path.dirname(root);
  if (path.basename(modules) !== 'node_modules') return 'In a clone, run `npm run build`.';
  if (root.split(path.sep).includes('.pnpm'))
    return `pnpm does not build this package from a git URL: run \`pnpm add --allow-build='!protobufjs' ${PACKED}\``;
  if (!existsSync(path.join(modules, '..', 'package.json')))
    return `A global installation from a git URL is not built: run \`npm install -g ${PACKED}\``;
  return (
    'The installation did not run the build, as with --ignore-scripts: run `npm uninstall etcdctl`, then install it ' +
    `with --ignore-scripts=false. With another package manager, install ${PACKED}`
  );
}

module.exports = (file) => `${file} is missing. ${cause()}`;
