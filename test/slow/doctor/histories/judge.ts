/** Lives through a history, follows doctor's screens, and judges them by what has become of the writes. */
import { setTimeout as sleep } from 'node:timers/promises';
import { Random } from '../../../support/random.ts';
import type { EtcdRelease } from '../../../support/servers/binaries.ts';
import type { Machine } from './machine.ts';
import { type History, live, mayHideWrites } from './operations.ts';
import { answerDoubt, asksToChoose, follow, hasDoubt, hasSteps, readScreen, type Screen } from './operator.ts';
import { LOGIN, Site } from './site.ts';

export interface Verdict {
  readonly ending: 'healthy' | 'choice' | 'stuck';
  /** The rules that the screens have broken. */
  readonly faults: readonly string[];
  /** The screens that were read, and the commands that have failed. */
  readonly diary: readonly string[];
  /** The number of screens that have left a doubt to the operator. */
  readonly doubts: number;
}

const MAX_STEPS = 10;
/** An election can hide the next step for a moment, so the operator goes round the hosts more than once. */
const MAX_IDLE_ROUNDS = 3;
const NOT_COMPARED = /could\s+not\s+be\s+compared/;

const withoutFigures = (text: string): string => text.replaceAll(/\d+/g, '');

class Visit {
  readonly faults: string[] = [];
  readonly diary: string[] = [];
  doubts = 0;
  /** The keys that may be gone, because a fix has said that it could not compare them. */
  readonly excused = new Set<string>();
  readonly #site: Site;
  readonly #history: History;
  readonly #random: Random;
  readonly #read: typeof readScreen;
  /** The hosts whose screens have passed since the last step. */
  readonly #calledHealthy = new Set<Machine>();
  #followed: Screen | undefined;

  constructor(site: Site, history: History, read: typeof readScreen) {
    this.#site = site;
    this.#history = history;
    this.#random = new Random(history.seed);
    this.#read = read;
  }

  async run(): Promise<Verdict['ending']> {
    for (let [steps, idleRounds] = [0, 0]; steps < MAX_STEPS && this.faults.length === 0;) {
      const screens = await this.#round();
      const last = screens.at(-1)!;
      if (asksToChoose(last)) return 'choice';
      if (hasSteps(last)) {
        await this.#follow(last);
        [steps, idleRounds] = [steps + 1, 0];
      } else if (this.#calledHealthy.size === screens.length && (await this.#site.isHealthy())) return 'healthy';
      else if (++idleRounds === MAX_IDLE_ROUNDS) {
        const isLost = screens.some(({ text }) => text.includes('help recovery'));
        return isLost && (await this.#site.write()).length === 0 ? 'choice' : 'stuck';
      } else await sleep(1000);
    }
    return 'stuck';
  }

  /** Reads the screens of the hosts in a random order, until a screen has something to do. */
  async #round(): Promise<Screen[]> {
    const order = this.#site.machines.map((machine) => ({ machine, place: this.#random.next() }));
    const screens: Screen[] = [];
    for (const { machine } of order.toSorted((a, b) => a.place - b.place)) {
      const screen = await this.#screenOf(machine);
      screens.push(screen);
      if (screen.isOk) this.#calledHealthy.add(machine);
      if (screen.isOk && !(await this.#takesWrites(machine)))
        this.faults.push(`${machine.name} takes no writes, but is called healthy`);
      if (asksToChoose(screen) || hasSteps(screen)) break;
    }
    return screens;
  }

  async #screenOf(machine: Machine): Promise<Screen> {
    let screen = await this.#readWith(machine);
    if (screen.fix.includes('doctor --hash')) screen = await this.#readWith(machine, '--hash');
    if (!screen.isOk && screen.fix.includes('URL_OF_EACH_MEMBER')) {
      const urls = this.#site.machines.map(({ host }) => host.clientUrl);
      screen = await this.#readWith(machine, `--only-endpoints=${urls.join(',')}`);
    }
    const needsPeer = !hasSteps(screen) && /URL of a member that works|with another member's URL/.test(screen.fix);
    const peer = needsPeer ? (await this.#site.serving()).find((each) => each !== machine) : undefined;
    if (peer) screen = await this.#readWith(machine, `--only-endpoints=${peer.host.clientUrl}`);
    this.diary.push(`--- on ${machine.name}\n${screen.text}`);
    if (hasDoubt(screen)) this.doubts++;
    return answerDoubt(this.#site, screen);
  }

  /** Gives the login only to a screen that asks for it. */
  async #readWith(machine: Machine, ...flags: string[]): Promise<Screen> {
    const screen = await this.#read(this.#site, machine, flags);
    const asksForLogin = (hasSteps(screen) || asksToChoose(screen) ? screen.fix : screen.text).includes('--user');
    if (!this.#history.hasAuth || !asksForLogin) return screen;
    this.diary.push(`--- on ${machine.name}, without a login\n${screen.text}`);
    const withLogin = await this.#read(this.#site, machine, [...flags, LOGIN]);
    // Only a client that logs in can see that a member refuses tokens.
    const isPassDoubted = screen.isOk && !withLogin.isOk && !withLogin.text.includes('invalid auth token');
    if (isPassDoubted && !(await this.#takesWrites(machine)))
      this.faults.push(`${machine.name} takes no writes, but is called healthy without a login`);
    return withLogin;
  }

  async #takesWrites(machine: Machine): Promise<boolean> {
    for (let attempt = 0; attempt < MAX_IDLE_ROUNDS; attempt++, await sleep(1000))
      if (await this.#site.beat(machine)) return true;
    return false;
  }

  async #follow(screen: Screen): Promise<void> {
    const { machine, fix, text } = screen;
    if (this.#followed?.machine === machine && withoutFigures(this.#followed.fix) === withoutFigures(fix))
      return void this.faults.push(`${machine.name} shows the same fix after it was followed`);
    if (NOT_COMPARED.test(text)) {
      if (!mayHideWrites(this.#history)) this.faults.push('a fix says without a reason that it could not compare');
      for (const key of await machine.keysAmong(this.#site.keys)) this.excused.add(key);
    }
    const failure = await follow(this.#site, screen);
    this.diary.push(failure === undefined ? '--- followed' : `--- failed: ${failure}`);
    this.#followed = screen;
    this.#calledHealthy.clear();
  }
}

/** @param read stands in for doctor, so that a test can see the judge reject wrong screens */
export async function judge(release: EtcdRelease, history: History, read = readScreen): Promise<Verdict> {
  const site = new Site(release, history);
  try {
    await live(site, history);
    const before = await site.survivingKeys();
    const visit = new Visit(site, history, read);
    const ending = await visit.run();
    const lost = before.difference(await site.survivingKeys()).difference(visit.excused);
    const { faults, diary, doubts } = visit;
    if (ending === 'stuck' && faults.length === 0) faults.push('the screens lead neither to a cure nor to a choice');
    if (lost.size > 0) faults.push(`${lost.size} acknowledged writes were lost or set aside`);
    if (ending === 'choice' && site.disturbed.size === 0) faults.push('an everyday history ends in a choice');
    return { ending, faults, diary, doubts };
  } finally {
    await site.scene.end();
  }
}

/** Leaves out each operation without which the history still fails. */
export async function shrink(release: EtcdRelease, history: History): Promise<History> {
  let smallest = history;
  for (const operation of history.operations) {
    const smaller = { ...smallest, operations: smallest.operations.filter((each) => each !== operation) };
    if (smaller.operations.length > 0 && (await judge(release, smaller)).faults.length > 0) smallest = smaller;
  }
  return smallest;
}
