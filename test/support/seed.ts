/**
 * Runs before each test file. Without a seed, fast-check would try other inputs in every run. Without the second setting,
 * it would make at most 10 items, whatever `maxLength` says.
 */
import { configureGlobal } from 'fast-check';
import { SEED } from './depth.ts';

configureGlobal({ seed: SEED, defaultSizeToMaxWhenMaxSpecified: true });
