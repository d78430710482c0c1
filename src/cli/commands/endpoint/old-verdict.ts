import { hasTrait } from '../../io/release-traits.ts';
import type { Context } from '../../program/context.ts';
import type { Finding } from './check-endpoint.ts';

/**
 * etcdctl 3.3 and 3.4 do not ask for alarms. When we replace them, an alarm is only a warning, unless the check has a
 * flag that they lack. The warning avoids the word "healthy", which scripts count.
 */
export function asReplacedRelease(
  context: Context,
  finding: Finding,
  { waitMs, hasExitCodes }: { readonly waitMs: number; readonly hasExitCodes: boolean },
): Finding {
  const ignoresAlarms = hasTrait(context.io.replaces, 'healthIgnoresAlarms') && waitMs <= 0 && !hasExitCodes;
  if (!ignoresAlarms || finding.health || finding.hasQuorum !== true) return finding;
  context.note(`Warning: ${finding.endpoint}: ${finding.error.trim()}`);
  return { ...finding, health: true, error: '' };
}
