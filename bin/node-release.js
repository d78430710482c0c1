// Ends a program under a release of Node.js that is too old. npm only warns about `engines`, and the PATH of cron may
// lead to another Node.js than the one that installed us.
const [major, minor] = process.versions.node.split('.').map(Number);
if (major < 26 || (major === 26 && minor < 10)) {
  process.stderr.write(`Error: Node.js 26.10 or later is needed, but ${process.execPath} is ${process.version}\n`);
  process.exit(1);
}
