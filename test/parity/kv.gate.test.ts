// @also server-parity
import { parity } from './harness/suite.ts';

parity('kv');
