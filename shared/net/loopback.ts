/** Whether a host, with or without the brackets of IPv6, is this machine. Pure. */
export const isLoopback = (host: string): boolean =>
  /^(localhost|127(\.[0-9]{1,3}){3}|::1|\[::1\])$/.test(host);
