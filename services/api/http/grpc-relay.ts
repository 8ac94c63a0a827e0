/**
 * A few gRPC clients offer HTTP/1.1 in their handshake, as curl does, and so arrive in the HTTP thread. Their calls are
 * passed to the API unchanged.
 */

import { connect, constants, type Http2ServerRequest, type Http2ServerResponse } from "node:http2";
import { connect as connectSocket } from "node:net";

import type { ApiPlace } from "../../web/session.ts";
import type { Peer } from "./forward.ts";

export function relayGrpc(
  { api }: ApiPlace,
  { address, ticket }: Peer,
  request: Http2ServerRequest,
  response: Http2ServerResponse,
): void {
  const { headers, stream } = request;
  const session = connect("http://api", { createConnection: () => connectSocket(api.slice("unix:".length)) });
  const fail = (): void => stream.close(constants.NGHTTP2_INTERNAL_ERROR);
  session.on("error", fail);
  stream.once("close", () => session.destroy());
  try {
    // Without a token, the API's socket would take the caller for root.
    const authorization = headers.authorization || `Bearer ${ticket}`;
    const call = session.request({ ...headers, authorization, "godwit-for": address });
    call.on("error", fail).on("trailers", (trailers) => response.addTrailers(trailers));
    call.on("response", (head, flags) => {
      if (stream.destroyed) return;
      // A call that fails at once has only headers.
      if ((flags & constants.NGHTTP2_FLAG_END_STREAM) !== 0) stream.respond(head, { endStream: true });
      else {
        const { ":status": status = 200, ...others } = head;
        call.pipe(response.writeHead(status, others));
      }
    });
    // A call that the client has cut short must not look complete to the API.
    request.pipe(call, { end: false });
    request.once("end", () => (stream.closed ? session.destroy() : call.end()));
  } catch {
    fail(); // Node does not send every header that it accepts.
  }
}
