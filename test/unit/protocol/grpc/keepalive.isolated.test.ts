import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { KeepAlive } from '../../../../src/protocol/grpc/keepalive.ts';

/** A fake peer that counts its bytes, the PINGs it gets, and how often it is declared dead. */
function watched() {
  const peer = { bytes: 0, pings: 0, deaths: 0, answer: () => {} };
  const keepAlive = new KeepAlive(
    {
      bytesRead: () => peer.bytes,
      ping: (onAnswer) => {
        peer.pings += 1;
        peer.answer = onAnswer;
      },
      dead: () => {
        peer.deaths += 1;
      },
    },
    { timeMs: 1000, timeoutMs: 300 },
  );
  return { peer, keepAlive };
}

describe('KeepAlive', () => {
  beforeEach(() => {
    vi.useFakeTimers();
  });
  afterEach(() => {
    vi.useRealTimers();
  });

  it('keepalive pings an idle peer, and closes the connection if the peer does not answer', () => {
    const { peer, keepAlive } = watched();
    keepAlive.start();
    vi.advanceTimersByTime(999);
    expect(peer.pings).toBe(0);
    vi.advanceTimersByTime(1);
    expect(peer).toMatchObject({ pings: 1, deaths: 0 });
    vi.advanceTimersByTime(299);
    expect(peer.deaths).toBe(0);
    vi.advanceTimersByTime(2);
    expect(peer).toMatchObject({ pings: 1, deaths: 1 });
    vi.advanceTimersByTime(100_000);
    expect(peer).toMatchObject({ pings: 1, deaths: 1 });
  });

  it('keepalive counts the silence from the last data, and not from its own next timer', () => {
    const { peer, keepAlive } = watched();
    keepAlive.start();
    vi.advanceTimersByTime(10);
    peer.bytes += 1;
    keepAlive.received();
    vi.advanceTimersByTime(999);
    expect(peer.pings).toBe(0);
    vi.advanceTimersByTime(1);
    expect(peer.pings).toBe(1);
  });

  it('keepalive does not ping a peer that is sending data', () => {
    const { peer, keepAlive } = watched();
    keepAlive.start();
    for (let second = 0; second < 100; second += 1) {
      peer.bytes += 1;
      vi.advanceTimersByTime(1000);
    }
    expect(peer).toMatchObject({ pings: 0, deaths: 0 });
  });

  it('the keepalive timer restarts when the PING is acknowledged', () => {
    const { peer, keepAlive } = watched();
    keepAlive.start();
    for (let round = 1; round <= 5; round += 1) {
      vi.advanceTimersByTime(1000);
      expect(peer.pings).toBe(round);
      vi.advanceTimersByTime(100);
      peer.answer();
    }
    expect(peer.deaths).toBe(0);
  });

  it('the keepalive timer restarts if any other data arrives before the PING ACK', () => {
    const { peer, keepAlive } = watched();
    keepAlive.start();
    for (let round = 1; round <= 5; round += 1) {
      vi.advanceTimersByTime(1000);
      expect(peer.pings).toBe(round);
      peer.bytes += 1;
      vi.advanceTimersByTime(301);
    }
    expect(peer.deaths).toBe(0);
  });

  it('keepalive ignores a PING ACK that arrives after it was stopped', () => {
    const { peer, keepAlive } = watched();
    keepAlive.start();
    vi.advanceTimersByTime(1000);
    keepAlive.stop();
    peer.answer();
    expect(vi.getTimerCount()).toBe(0);
  });

  it('after the process was suspended, keepalive reads pending data before it declares the peer dead', () => {
    const { peer, keepAlive } = watched();
    keepAlive.start();
    vi.advanceTimersByTime(1000);
    // The timer is due, but the bytes that waited in the socket are read right after it.
    setTimeout(() => {
      peer.bytes += 1;
    }, 300);
    vi.advanceTimersByTime(400);
    expect(peer.deaths).toBe(0);
  });

  it('keepalive pings immediately when a long-idle connection is used again', () => {
    const { peer, keepAlive } = watched();
    keepAlive.start();
    vi.advanceTimersByTime(500);
    peer.bytes += 1;
    keepAlive.stop();
    vi.advanceTimersByTime(400);
    keepAlive.start();
    vi.advanceTimersByTime(599);
    expect(peer.pings).toBe(0);
    vi.advanceTimersByTime(1);
    expect(peer.pings).toBe(1);
    peer.answer();
    keepAlive.stop();
    vi.advanceTimersByTime(60_000);
    keepAlive.start();
    vi.advanceTimersByTime(1);
    expect(peer.pings).toBe(2);
    vi.advanceTimersByTime(301);
    expect(peer.deaths).toBe(1);
  });

  it('keepalive detects a dead peer even if every call is shorter than the timeout', () => {
    const { peer, keepAlive } = watched();
    for (let call = 0; call < 15 && peer.deaths === 0; call++) {
      keepAlive.start();
      vi.advanceTimersByTime(100);
      keepAlive.stop();
    }
    expect(peer).toMatchObject({ pings: 1, deaths: 1 });
  });

  it('keepalive does nothing more after it is stopped', () => {
    const { peer, keepAlive } = watched();
    keepAlive.start();
    keepAlive.stop();
    vi.advanceTimersByTime(10_000);
    expect(peer).toMatchObject({ pings: 0, deaths: 0 });
    keepAlive.start();
    vi.advanceTimersByTime(1);
    keepAlive.stop();
    vi.advanceTimersByTime(10_000);
    expect(peer).toMatchObject({ pings: 1, deaths: 0 });
    expect(vi.getTimerCount()).toBe(0);
  });

  it('stopping keepalive just after its timeout has fired prevents it from declaring the peer dead', () => {
    const { peer, keepAlive } = watched();
    keepAlive.start();
    vi.advanceTimersByTime(1000);
    setTimeout(() => keepAlive.stop(), 300);
    vi.advanceTimersByTime(1000);
    expect(peer.deaths).toBe(0);
  });
});
