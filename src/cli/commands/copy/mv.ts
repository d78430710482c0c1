import { defineCopy } from './define.ts';

export const command = defineCopy({ isMove: true });
