import { parityOnTerminals } from './harness/suite.ts';

parityOnTerminals();
