import { type Finding, memberName } from '../finding.ts';
import type { Check } from './check.ts';

/** Whether requests and data cross a network in plaintext. */
export const checkTransport: Check = async (facts) =>
  facts.members.flatMap((member): Finding[] => {
    const plain = [...member.clientURLs, ...member.peerURLs].filter(isExposed);
    if (plain.length === 0) return [];
    return [
      {
        level: 'warn',
        member: memberName(member),
        text: `is reached in plaintext: ${plain.join(', ')}`,
        fix: 'start it with --cert-file, --key-file, --peer-cert-file, --peer-key-file and https:// URLs',
      },
    ];
  });

const isExposed = (url: string): boolean => /^http:\/\/(?!(localhost|127\.[\d.]+|\[::1\])(:|\/|$))/.test(url);
