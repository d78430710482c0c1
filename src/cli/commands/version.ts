import type { AnyCommand } from '../program/command.ts';
import { defineCommand } from '../program/command.ts';
import { apiVersion, version } from '../version.ts';

export const versionCommand = (tool: string): AnyCommand =>
  defineCommand({
    usage: '',
    examples: ['etcdctl version', `${tool} --version`],
    flags: {},
    offline: true,
    prints: () => ['outcome'],
    options: () => undefined,
    run: async (context) => {
      const text = `${tool} version: ${version}\nAPI version: ${apiVersion}\n`;
      context.print.outcome(text, { version, api_version: apiVersion });
    },
  });
