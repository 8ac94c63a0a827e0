/** Converts addresses of the container network to the bytes that a frame has. No I/O. */

/** @param address IPv4, with or without prefix length */
export function addressBytes(address: string): Buffer {
  const [host = ""] = address.split("/");
  return Buffer.from(host.split(".").map(Number));
}

/** @param mac such as "02:57:0a:50:00:02" */
export const macBytes = (mac: string): Buffer => Buffer.from(mac.replaceAll(":", ""), "hex");

const BROADCAST = Buffer.alloc(6, 0xff);
/** The type of an ARP frame, then Ethernet, IPv4, the lengths of their addresses, and the code of a request. */
const ARP_REQUEST = Buffer.from([0x08, 0x06, 0, 1, 0x08, 0, 6, 4, 0, 1]);

/** Returns a gratuitous ARP, which tells switches and neighbours where an address is. */
export function announcementOf(address: string, mac: string): Buffer {
  const [ip, hardware] = [addressBytes(address), macBytes(mac)];
  return Buffer.concat([BROADCAST, hardware, ARP_REQUEST, hardware, ip, BROADCAST, ip]);
}
