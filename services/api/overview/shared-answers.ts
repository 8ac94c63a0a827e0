/** The API's definition, changed so that an answer which many callers share is encoded once. */

import { GodwitService } from "../../../proto/gen/godwit/v1/api.ts";

function encodedOnce<T extends object, M>(method: M & { responseSerialize: (answer: T) => Buffer }): M {
  const encoded = new WeakMap<T, Buffer>();
  const responseSerialize = (answer: T): Buffer => {
    const bytes = encoded.get(answer) ?? method.responseSerialize(answer);
    encoded.set(answer, bytes);
    return bytes;
  };
  return { ...method, responseSerialize };
}

/** The handlers of these calls must not change an answer that they have returned. */
export const SERVICE_WITH_SHARED_ANSWERS: typeof GodwitService = {
  ...GodwitService,
  overview: encodedOnce(GodwitService.overview),
  history: encodedOnce(GodwitService.history),
};
