import { readdirSync, readFileSync } from 'node:fs';
import { attempt } from '../../../base/index.ts';
import type { Family } from '../../metrics/index.ts';
import { counter, gauge } from './families.ts';

/** The standard process metrics of Prometheus clients. Without /proc, only some of them are available. */
export function processFamilies(): Family[] {
  const { user, system } = process.cpuUsage();
  const resident = attempt(() => process.memoryUsage.rss());
  return [
    ...descriptorFamilies(),
    ...addressSpaceFamilies(),
    ...networkFamilies(),
    counter('process_cpu_seconds_total', 'CPU time used, in seconds.', (user + system) / 1e6),
    ...(resident === undefined ? [] : [gauge('process_resident_memory_bytes', 'Resident memory in bytes.', resident)]),
    gauge(
      'process_start_time_seconds',
      'Unix time of the start of the process, in seconds.',
      performance.timeOrigin / 1000,
    ),
  ];
}

function descriptorFamilies(): Family[] {
  const open = attempt(() => readdirSync('/proc/self/fd').length);
  const limit = limitOf(/^Max open files\s+(\d+)/m);
  return [
    ...(open === undefined
      ? []
      : ['process_open_fds', 'os_fd_used'].map((name) => gauge(name, 'Open file descriptors.', open))),
    ...(limit === undefined
      ? []
      : ['process_max_fds', 'os_fd_limit'].map((name) =>
          gauge(name, 'Maximum number of open file descriptors.', limit),
        )),
  ];
}

function addressSpaceFamilies(): Family[] {
  const kib = attempt(() => Number(/^VmSize:\s+(\d+) kB$/m.exec(readFileSync('/proc/self/status', 'utf8'))?.[1]));
  const limit = limitOf(/^Max address space\s+(\d+|unlimited)/m);
  return [
    ...(kib === undefined ? [] : [gauge('process_virtual_memory_bytes', 'Virtual memory in bytes.', kib * 1024)]),
    ...(limit === undefined
      ? []
      : [gauge('process_virtual_memory_max_bytes', 'Maximum amount of virtual memory, in bytes.', limit)]),
  ];
}

/** Traffic of the whole network namespace, as in Go's Prometheus client. */
function networkFamilies(): Family[] {
  const octets = attempt(() => {
    const [names = '', values = ''] = readFileSync('/proc/self/net/netstat', 'utf8').match(/^IpExt: .*$/gm) ?? [];
    const at = (name: string): number => Number(values.split(' ')[names.split(' ').indexOf(name)]);
    return { received: at('InOctets'), sent: at('OutOctets') };
  });
  if (octets === undefined || Number.isNaN(octets.received + octets.sent)) return [];
  return [
    counter('process_network_receive_bytes_total', 'Bytes received over the network.', octets.received),
    counter('process_network_transmit_bytes_total', 'Bytes sent over the network.', octets.sent),
  ];
}

/**
 * The value that is reported for a resource limit of "unlimited". Go's Prometheus client reports the largest unsigned
 * 64-bit number.
 */
const UNLIMITED = 2 ** 64;

function limitOf(line: RegExp): number | undefined {
  const text = attempt(() => line.exec(readFileSync('/proc/self/limits', 'utf8'))?.[1]);
  return text === 'unlimited' ? UNLIMITED : text === undefined ? undefined : Number(text);
}
