import { bool } from '../flags/index.ts';
import type { Run } from '../io/run.ts';
import { type AnyCommand, defineCommand } from '../program/command.ts';
import { apiVersion, commit, release, version } from '../version.ts';

/** The version follows etcd's, so many builds share it. These details identify the exact build. */
function describeBuild({ replaces }: Run) {
  const { bun, node } = process.versions;
  const runtime = `${bun === undefined ? `Node.js ${node}` : `Bun ${bun}`} (${process.platform}-${process.arch})`;
  const changes = commit?.isModified ? ' (with uncommitted changes)' : '';
  const setting = replaces === undefined ? '' : `Replaces: ${replaces.version} (from ${replaces.origin})\n`;
  return {
    text: `Release: ${release}\nCommit: ${commit?.id ?? 'unknown'}${changes}\nCommit date: ${commit?.date ?? 'unknown'}\nRuntime: ${runtime}\n${setting}`,
    fields: {
      release,
      ...(commit && { commit: commit.id, commitDate: commit.date, modified: commit.isModified }),
      runtime,
      ...(replaces && { replaces: replaces.version, replacesOrigin: replaces.origin }),
    },
  };
}

export const versionCommand = (tool: string): AnyCommand =>
  defineCommand({
    usage: '',
    flags: { build: bool(false, 'also print the release number of this build, its commit and the runtime') },
    offline: true,
    prints: () => ['outcome'],
    options: ({ build }) => ({ build }),
    run: async (context, { build }) => {
      const details = build ? describeBuild(context) : undefined;
      const shown = context.replaces ?? { version, series: apiVersion };
      const text = `${tool} version: ${shown.version}\nAPI version: ${shown.series}\n${details?.text ?? ''}`;
      context.print.outcome(text, { version: shown.version, api_version: shown.series, ...details?.fields });
    },
  });
