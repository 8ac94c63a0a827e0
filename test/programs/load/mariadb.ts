/** Load for MariaDB. */

import { randomInt } from "node:crypto";

import type { Connection } from "./connection.ts";
import { MariadbSession } from "./mariadb-session.ts";

/** Each client has this many consecutive rows of the table `accounts` to itself. */
export const ACCOUNTS_PER_CLIENT = 12_000;
/** A scan of this length makes InnoDB read ahead. It reads single pages without AIO. */
const SCANNED_ACCOUNTS = 1_000;
const TRANSFERS_PER_SCAN = 10;

/**
 * A client of the bank in ../workload/bank.sql. It transfers money between its own accounts, and remembers each
 * balance, so that it notices a transaction that was acknowledged and then lost.
 */
export class MariadbConversation {
  readonly #session: MariadbSession;
  readonly #client: number;
  readonly #balances = new Map<number, number>();
  #transfers = 0;

  private constructor(session: MariadbSession, client: number) {
    this.#session = session;
    this.#client = client;
  }

  static async open(connection: Connection, client: number): Promise<MariadbConversation> {
    return new MariadbConversation(await MariadbSession.logIn(connection, "teller", "bank"), client);
  }

  /** Commits one transfer and reads accounts. Returns what was wrong with the answers, or "" if nothing was. */
  async exchange(): Promise<string> {
    const first = this.#client * ACCOUNTS_PER_CLIENT;
    const [payer, payee] = [first + randomInt(ACCOUNTS_PER_CLIENT), first + randomInt(ACCOUNTS_PER_CLIENT)];
    await this.#transfer(payer, payee, randomInt(1, 1_000));
    if (this.#transfers % TRANSFERS_PER_SCAN !== 0) return (await this.#wrongAccounts(payer, 1))[0] ?? "";
    const start = first + randomInt(ACCOUNTS_PER_CLIENT - SCANNED_ACCOUNTS);
    return (await this.#wrongAccounts(start, SCANNED_ACCOUNTS))[0] ?? "";
  }

  /** Returns the number of this client's accounts that are wrong, plus that of its missing or extra transfers. */
  async wrongKeys(): Promise<number> {
    const wrong = await this.#wrongAccounts(this.#client * ACCOUNTS_PER_CLIENT, ACCOUNTS_PER_CLIENT);
    const stored = await this.#session.query(`select serial from transfers where client = ${this.#client}`);
    return wrong.length + Math.abs(stored.length - this.#transfers);
  }

  get work(): number {
    return this.#transfers;
  }

  /** Sends each statement separately, so that moves find transactions open. */
  async #transfer(payer: number, payee: number, amount: number): Promise<void> {
    for (const statement of [
      "begin",
      `update accounts set balance = balance - ${amount} where id = ${payer}`,
      `update accounts set balance = balance + ${amount} where id = ${payee}`,
      `insert into transfers values (${this.#client}, ${this.#transfers}, ${payer}, ${payee}, ${amount})`,
      "commit",
    ])
      await this.#session.query(statement);
    this.#transfers += 1;
    this.#balances.set(payer, (this.#balances.get(payer) ?? 0) - amount);
    this.#balances.set(payee, (this.#balances.get(payee) ?? 0) + amount);
  }

  /** Reads consecutive accounts, and describes each one that is missing or wrong. */
  async #wrongAccounts(start: number, count: number): Promise<string[]> {
    const rows = await this.#session.query(
      `select id, balance, notes = repeat(md5(id), 30) from accounts
      where id between ${start} and ${start + count - 1} order by id`,
    );
    return Array.from({ length: count }, (_, index) => {
      const [found, right] = [
        rows[index]?.join(),
        `${start + index},${this.#balances.get(start + index) ?? 0},1`,
      ];
      return found === right ? "" : `the account '${found}' instead of '${right}'`;
    }).filter(Boolean);
  }
}
