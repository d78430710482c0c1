import type { User } from '../../operations/many-keys/index.ts';
import { isPersonAtShell } from '../io/audience.ts';
import { canAsk, confirm } from '../io/confirm.ts';
import type { Context } from '../program/context.ts';

/** Describes who can answer the questions before a write of many keys. */
export const userOf = ({ io, settings }: Context): User => ({
  yes: settings.yes,
  hasTerminal: canAsk(io),
  isPerson: canAsk(io) && isPersonAtShell(io),
  ask: (text) => confirm(io, false, { text }),
});
