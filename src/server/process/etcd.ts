/**
 * process/: the `etcd` server process, with etcd's flags, environment variables, configuration file, log and exit
 * codes. The server refuses to start with an etcd flag that it cannot support, and logs a warning for a flag that has
 * no effect.
 */
import process from 'node:process';
import {
  endFirstProcessOnSignals,
  failUnlessFinished,
  ignoreUnusedSignals,
  keepIgnoringHangup,
} from '../../base/index.ts';
import { runProxy } from './gateway/main.ts';
import { postponeOptimizer } from './late-optimizer.ts';
import { main } from './main.ts';

keepIgnoringHangup();
ignoreUnusedSignals();
endFirstProcessOnSignals();
const args = process.argv.slice(2);
if (args[0] === 'gateway' || args[0] === 'grpc-proxy') {
  void failUnlessFinished(() => runProxy(args));
} else {
  postponeOptimizer();
  void failUnlessFinished(() => main(args));
}
