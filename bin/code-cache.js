// Caches compiled code between runs. The tools' own scripts use the cache implemented here, which also includes lazily
// compiled functions. npm dependencies use the compile cache of Node.js. V8 crashes on a cache from
// another build of the same V8 version, so no cache is shipped, and each cache file records which executable wrote it.
const fs = require('node:fs');
const path = require('node:path');

/**
 * Returns dist/cache, or the user's cache directory if the package is read-only or belongs to another user. A cache
 * contains executable code, so a directory of another user is never used. Under sudo, that can include the home
 * directory.
 */
function cacheDirectory() {
  const { NODE_DISABLE_COMPILE_CACHE, XDG_CACHE_HOME, LOCALAPPDATA, HOME } = process.env;
  if (NODE_DISABLE_COMPILE_CACHE) return undefined;
  const dist = path.join(__dirname, '..', 'dist');
  // On Windows, fs.access cannot check whether a directory is writable.
  if (process.platform === 'win32') return LOCALAPPDATA ? path.join(LOCALAPPDATA, 'etcdctl', 'cache') : undefined;
  if (isOwn(dist)) return path.join(dist, 'cache');
  const caches = XDG_CACHE_HOME || path.join(HOME ?? '', '.cache');
  const isUsable = path.isAbsolute(caches) && isOwn(fs.existsSync(caches) ? caches : path.dirname(caches));
  return isUsable ? path.join(caches, 'etcdctl') : undefined;
}

function isOwn(directory) {
  try {
    fs.accessSync(directory, fs.constants.W_OK);
    const { uid, mode } = fs.statSync(directory);
    return uid === process.geteuid() && (mode & fs.constants.S_IWOTH) === 0;
  } catch {
    return false;
  }
}

/** Turns on the compile cache of Node.js. */
function enableNodeCache(directory = cacheDirectory()) {
  // `module.constructor` has this function only after `node:module` was loaded.
  if (directory !== undefined) require('node:module').enableCompileCache(directory);
}

/**
 * Loads a script that exports a table of module functions, using the code cache.
 * @param used called at exit; returns the names of the modules that this run has loaded. V8 compiles a function on its
 * first call, so the cache is rewritten after a run that has loaded a module for the first time.
 */
function requireTable(filename, used) {
  const directory = cacheDirectory();
  if (directory === undefined) return require(filename);
  enableNodeCache(directory);
  const file = path.join(directory, `${path.basename(filename)}-${process.version}`);
  const writer = [process.versions.v8, identify(process.execPath), identify(filename)].join();
  const cache = readCache(file, writer);
  const source = `(function(module){${fs.readFileSync(filename, 'utf8')}\n})`;
  const script = new (require('node:vm').Script)(source, { filename, cachedData: cache?.code });
  const loaded = {};
  script.runInThisContext()(loaded);
  process.on('exit', () => {
    const known = script.cachedDataRejected === false ? cache.modules : [];
    const added = [...used()].filter((name) => name in loaded.exports && !known.includes(name));
    if (added.length > 0) writeCache(file, { writer, modules: [...known, ...added] }, script.createCachedData());
  });
  return loaded.exports;
}

function identify(file) {
  const { size, mtimeMs, ctimeMs } = fs.statSync(file, { throwIfNoEntry: false }) ?? {};
  return [file, size, mtimeMs, ctimeMs].join();
}

/** The file has one line of JSON, and then V8's data. */
function readCache(file, writer) {
  try {
    const bytes = fs.readFileSync(file);
    const end = bytes.indexOf('\n');
    const header = JSON.parse(bytes.toString('utf8', 0, end));
    const code = bytes.subarray(end + 1);
    return header.writer === writer && header.length === code.length ? { modules: header.modules, code } : undefined;
  } catch {
    return undefined;
  }
}

function writeCache(file, header, code) {
  const partial = `${file}.${process.pid}`;
  const line = Buffer.from(`${JSON.stringify({ ...header, length: code.length })}\n`);
  try {
    fs.mkdirSync(path.dirname(file), { recursive: true, mode: 0o700 });
    // V8 does not checksum the cache, so flush the data to disk before renaming the file.
    fs.writeFileSync(partial, Buffer.concat([line, code]), { mode: 0o600, flush: true });
    fs.renameSync(partial, file);
  } catch {
    // Ignore errors such as a full disk, because the tools also work without a cache.
    if (fs.existsSync(partial)) fs.unlinkSync(partial);
  }
}

module.exports = { enableNodeCache, requireTable };
