// The package etcd3 for the library, which the build bundles with this file. A program that has installed the package
// itself gets clients and errors of the classes that it imports.
const bundled: Record<string, () => unknown> = {
  etcd3: () => require('etcd3'),
  'etcd3/lib/connection-pool.js': () => require('etcd3/lib/connection-pool.js'),
};

/** A name that esbuild does not know when it bundles is looked up when the program runs. */
const installed = (name: string) => require(name);

function isInstalled(): boolean {
  try {
    // The range of `peerDependencies`: we use files of the package that are not its public API.
    return installed('etcd3/package.json').version.startsWith('1.');
  } catch {
    return false;
  }
}

const load = isInstalled() ? installed : (name: string) => bundled[name]?.();

module.exports = load;
