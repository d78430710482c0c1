import process from 'node:process';
import { postponeOptimizer } from './late-optimizer.ts';
import { main } from './main.ts';

const args = process.argv.slice(2);
if (args[0] === 'gateway' || args[0] === 'grpc-proxy') {
  void import('./gateway/main.ts').then(({ runProxy }) => runProxy(args));
} else {
  postponeOptimizer();
  void main(args);
}
