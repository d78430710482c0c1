import { expect, it } from 'vitest';
import { quote } from '../../../../src/base/index.ts';
import { describeConfChange, describeConfState } from '../../../../src/server/raft/describe.ts';

// The expected texts are the output of Go's %q for these bytes.
it.each([
  { hex: '', text: '""' },
  { hex: '706c61696e2074657874', text: '"plain text"' },
  { hex: '746162096e6c0a7122625c', text: String.raw`"tab\tnl\nq\"b\\"` },
  { hex: '0007080b0c0d1b7f', text: String.raw`"\x00\a\b\v\f\r\x1b\x7f"` },
  { hex: '68c3a96c6c6f20e4b896e7958c20f09f9880', text: '"héllo 世界 😀"' },
  { hex: 'c2a0e2808be280a8efbbbfefbfbd', text: String.raw`"\u00a0\u200b\u2028\ufeff` + '\u{fffd}"' },
  { hex: 'fffe6162c3', text: String.raw`"\xff\xfeab\xc3"` },
  { hex: 'eda080', text: String.raw`"\xed\xa0\x80"` },
  { hex: 'f09f98', text: String.raw`"\xf0\x9f\x98"` },
  { hex: 'f3a08081', text: String.raw`"\U000e0001"` },
  { hex: 'c285d880', text: String.raw`"\u0085\u0600"` },
  { hex: '2760', text: '"\'`"' },
])('raft quotes the bytes $hex as $text', ({ hex, text }) => {
  expect(quote(Buffer.from(hex, 'hex'))).toBe(text);
});

it('a membership change is described by its transition, changes and context', () => {
  const changes = [{ type: 'ConfChangeRemoveNode', nodeId: 3n }] as const;
  expect(describeConfChange({ transition: 'ConfChangeTransitionAuto', changes, context: Buffer.from('x') })).toBe(
    'transition:ConfChangeTransitionAuto changes:{type:ConfChangeRemoveNode node_id:3} context:"x"',
  );
});

it('a membership is described by its voters and learners', () => {
  const state = { voters: [1n, 2n], learners: [3n], votersOutgoing: [4n], learnersNext: [], autoLeave: true };
  expect(describeConfState(state)).toBe('Voters:[1 2] VotersOutgoing:[4] Learners:[3] LearnersNext:[] AutoLeave:true');
});
