/** Builds the advice on how to reconfigure, stop and start this node's member. */
import { basename, dirname } from 'node:path';
import { type Advice, inline, joinAdvice, systemCommand } from '../../../base/index.ts';
import { recordOf } from '../../../ecosystem/distributions/index.ts';
import type { ClientConfig } from '../../../client/index.ts';
import { isFlagOfEtcd, localNode, manifestFolders } from '../../../host/machine/examine/index.ts';
import type { Edits, EditStep, LocalNode, NodeAdvice } from '../../../host/machine/facts/index.ts';
import type { DefinitionAdvice } from '../../../ecosystem/upgrade/index.ts';
import {
  type Command,
  controlOf,
  type LocalMember,
  type MemberDefinition,
  settingKindOf,
  valueOf,
} from '../../../host/machine/index.ts';

/** Reads the node for `doctor`, and adds the advice. Undefined if the member's settings are unknown. */
export function advisedNode(local: LocalMember, config: ClientConfig, requestTimeoutMs: number): LocalNode | undefined {
  const node = localNode(local, config, requestTimeoutMs);
  const definition = local.nextStart ?? local.definition;
  return node && definition && local.advice && { ...node, advice: nodeAdvice(local, definition, local.advice) };
}

export function nodeAdvice(local: LocalMember, definition: MemberDefinition, advice: DefinitionAdvice): NodeAdvice {
  const { settings } = recordOf(local.distribution);
  const texts = recordOf(local.distribution).controls ?? controls(local, definition);
  return {
    ...texts,
    stop: { kind: 'stop', text: texts.stop },
    start: { kind: 'start', text: texts.start },
    restart: { kind: 'restart', text: texts.restart },
    installation: { distribution: local.distribution, dataDir: valueOf(definition, 'data-dir') },
    locate: (flag, value) => (isFlagOfEtcd(flag) ? advice.locate?.(flag, value) : undefined),
    change(flags) {
      // If a tool such as kubeadm generates the member's settings, a permanent change must also be made in that tool,
      // so the advice names it. This is not needed for `--initial-cluster*`, which matters only at the first start, or
      // for a removed flag, whose advice from `setFlag` already names the tool.
      const lasts = Object.entries(flags).some(
        ([flag, value]) => value !== undefined && !flag.startsWith('initial-cluster'),
      );
      const origin =
        lasts && settings?.regenerated === 'at-upgrades' ? advice.origin(settingKindOf(definition)) : undefined;
      return instructionsFor(flags, advice, origin === undefined ? '' : ` (${origin})`);
    },
  };
}

/** Several edits are a list, which names their place once. */
function instructionsFor(edits: Edits, advice: DefinitionAdvice, remark: string): EditStep {
  const entries = Object.entries(edits);
  const whole = entries.map(([flag, value]) =>
    value === undefined ? advice.setFlag(flag, undefined) : advice.setFlagOnce(flag, value),
  );
  if (whole.length < 2) return { kind: 'edit', edits, text: `${whole.join('')}${remark}` };
  const parts = entries.flatMap(([flag, value]) => (value === undefined ? [] : (advice.locate?.(flag, value) ?? [])));
  const [{ place } = { place: '' }] = parts;
  const haveOnePlace = parts.length === whole.length && parts.every((each) => each.place === place);
  const text = `make these edits${haveOnePlace ? ` ${place}` : ''}${remark}:`;
  return { kind: 'edit', edits, text, list: haveOnePlace ? parts.map(({ written }) => `set ${written}`) : whole };
}

const quoted = (command: Command) => inline(systemCommand(...command));

function controls(local: LocalMember, definition: MemberDefinition) {
  const { service } = recordOf(local.distribution);
  const control = controlOf(local);
  if (control === undefined) return { stop: 'stop etcd', start: 'start etcd', restart: 'restart etcd' };
  if (control.kind === 'manifest') {
    const { file } = control;
    const { active, stopped } = manifestFolders(local.root);
    if (dirname(file) === stopped) {
      const start = joinAdvice(['move its manifest back with ', inline(systemCommand('mv', file, active))]);
      return { stop: 'check that etcd has exited', start, restart: start };
    }
    return {
      // `--local` still finds the manifest in that folder, so a later run of doctor can go on.
      stop: joinAdvice(['run ', quoted(['mkdir', '-p', stopped]), `, and stop etcd by moving ${file} there`]),
      start: `let the kubelet start etcd (the kubelet must be running, and ${basename(file)} must be in its manifests folder)`,
      restart: `restart etcd by moving ${file} out of its folder, and moving it back once etcd has exited`,
    };
  }
  const step = (verb: 'stop' | 'start' | 'restart'): Advice =>
    joinAdvice([`${verb} etcd with `, quoted(control[verb])]);
  const killAll = service?.killAll?.(valueOf(definition, 'data-dir'));
  if (killAll !== undefined) {
    const stop = joinAdvice([
      'stop etcd with ',
      inline(killAll),
      ", which also stops the node's other pods (stopping the unit leaves etcd running)",
    ]);
    return { stop, start: step('start'), restart: joinAdvice([stop, ', and ', step('start')]) };
  }
  const reload = control.reload && { reload: joinAdvice(['run ', quoted(control.reload)]) };
  return { stop: step('stop'), start: step('start'), restart: step('restart'), ...reload };
}
