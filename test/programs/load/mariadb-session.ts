/** Speaks the part of MariaDB's client protocol that the load needs. */

import type { Connection } from "./connection.ts";

/** The capabilities CONNECT_WITH_DB, PROTOCOL_41 and SECURE_CONNECTION. */
const CAPABILITIES = 0x8 | 0x200 | 0x8000;
const MAX_PACKET_BYTES = 1 << 20;
const LATIN1 = 8;
const COM_QUERY = 3;
/** The first byte of a packet tells its kind. */
const [OK, EOF, ERROR] = [0x00, 0xfe, 0xff];
/** In a row, this byte and higher ones stand for NULL or for a length of several bytes. */
const FIRST_LENGTH_MARKER = 0xfb;

/** A session that never reconnects. An error of the server rejects the call that caused it. */
export class MariadbSession {
  readonly #connection: Connection;

  private constructor(connection: Connection) {
    this.#connection = connection;
  }

  /** Logs in as a user who has no password. */
  static async logIn(connection: Connection, user: string, database: string): Promise<MariadbSession> {
    const session = new MariadbSession(connection);
    await session.#receive();
    const settings = Buffer.alloc(32);
    settings.writeUInt32LE(CAPABILITIES, 0);
    settings.writeUInt32LE(MAX_PACKET_BYTES, 4);
    settings.writeUInt8(LATIN1, 8);
    session.#send(1, settings, Buffer.from(`${user}\0\0${database}\0`));
    if ((await session.#receive())[0] !== OK) throw new Error(`MariaDB asks ${user} for a password`);
    return session;
  }

  /** Runs a statement and returns its rows. Their values must be short and not NULL. */
  async query(statement: string): Promise<string[][]> {
    this.#send(0, Buffer.of(COM_QUERY), Buffer.from(statement));
    if ((await this.#receive())[0] === OK) return [];
    // The descriptions of the columns come before the rows.
    await this.#receiveUntilEof();
    return (await this.#receiveUntilEof()).map(valuesOf);
  }

  #send(sequence: number, ...parts: Buffer[]): void {
    const payload = Buffer.concat(parts);
    const header = Buffer.of(0, 0, 0, sequence);
    header.writeUIntLE(payload.length, 0, 3);
    this.#connection.write(Buffer.concat([header, payload]));
  }

  async #receive(): Promise<Buffer> {
    const header = await this.#connection.bytes(4);
    const payload = await this.#connection.bytes(header.readUIntLE(0, 3));
    if (payload[0] === ERROR) throw new Error(`MariaDB: ${payload.toString("latin1", 3)}`);
    return payload;
  }

  async #receiveUntilEof(): Promise<Buffer[]> {
    const packets: Buffer[] = [];
    for (let packet = await this.#receive(); packet[0] !== EOF; packet = await this.#receive())
      packets.push(packet);
    return packets;
  }
}

function valuesOf(row: Buffer): string[] {
  const values: string[] = [];
  for (let at = 0; at < row.length;) {
    const length = row.readUInt8(at);
    if (length >= FIRST_LENGTH_MARKER) throw new Error("MariaDB sent NULL or a long value");
    values.push(row.toString("latin1", at + 1, at + 1 + length));
    at += 1 + length;
  }
  return values;
}
