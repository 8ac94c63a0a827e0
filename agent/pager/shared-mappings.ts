/**
 * Follows where one process maps the segments that the pager fills.
 *
 * Only a mapping that stays whole and in its place is followed. When a process does anything else with it, the segment is
 * completed first. The hard case is madvise: its event does not say whether the content stays (MADV_DONTNEED) or goes
 * (MADV_REMOVE), and the call continues as soon as the event is read. So before it reads an event, the pager looks
 * whether a thread is in that call.
 */

import {
  type FaultDescriptor,
  type FaultEvent,
  MOST_EVENTS,
  type Placing,
} from "../native/fault-descriptor.ts";
import type { AddressRange } from "../native/pagemap-scan.ts";
import type { Mapping } from "./shared-segment.ts";

export class SharedMappings {
  #mappings: readonly Mapping[];
  readonly #advised: () => Iterable<AddressRange>;

  /** @param advised yields the addresses for which any of the container's threads is in madvise */
  constructor(mappings: readonly Mapping[], advised: () => Iterable<AddressRange>) {
    this.#mappings = mappings;
    this.#advised = advised;
  }

  get isComplete(): boolean {
    return this.#mappings.every(({ segment }) => segment.isComplete);
  }

  /** A restored process needs this before it runs. Its children inherit it. */
  register(descriptor: FaultDescriptor): void {
    for (const { segment, start } of this.#mappings)
      descriptor.register({ start, end: start + segment.sizeBytes });
  }

  /** Returns the mappings of a forked child. */
  clone(): SharedMappings {
    return new SharedMappings(this.#mappings, this.#advised);
  }

  /** Yields the process's events, in place of `descriptor.read()`. */
  *events(descriptor: FaultDescriptor): Generator<FaultEvent> {
    for (let reads = 0; !this.isComplete; reads += 1) {
      if (reads === MOST_EVENTS || !descriptor.hasMessages) return;
      // The kernel reports page faults before other events, and these in their order.
      const faults = descriptor.unreadFaults;
      if (faults === 0) for (const range of this.#advised()) this.#complete(range);
      for (const event of descriptor.readUpTo(Math.max(1, faults))) {
        this.#follow(event);
        yield event;
      }
    }
    yield* descriptor.read();
  }

  /** Returns undefined unless the address is that of a missing shared page. */
  answer(descriptor: FaultDescriptor, address: number): Placing | undefined {
    const [mapping] = this.#touchedBy({ start: address, end: address });
    return mapping?.segment.answer(descriptor, mapping.start, address);
  }

  fill(descriptor: FaultDescriptor): Placing {
    const mapping = this.#mappings.find(({ segment }) => !segment.isComplete);
    return mapping?.segment.fill(descriptor, mapping.start) ?? "done";
  }

  #follow(event: FaultEvent): void {
    if (event.kind === "moved")
      for (const start of [event.from, event.to]) this.#complete({ start, end: start + event.bytes });
    if (event.kind !== "removed") return;
    // The madvise may have come through io_uring, so that no thread was seen in the call.
    if (!event.isUnmapped && this.#touchedBy(event).length > 0)
      throw new Error("a process has discarded shared memory before that was in place");
    this.#mappings = this.#mappings.filter(
      ({ segment, start }) => start < event.start || start + segment.sizeBytes > event.end,
    );
    this.#complete(event);
  }

  #complete(range: AddressRange): void {
    for (const { segment } of this.#touchedBy(range)) segment.complete();
  }

  /** An empty range counts, because mremap with an old size of 0 duplicates a mapping. */
  #touchedBy({ end, start }: AddressRange): Mapping[] {
    return this.#mappings.filter(
      (one) =>
        !one.segment.isComplete &&
        one.start < Math.max(end, start + 1) &&
        start < one.start + one.segment.sizeBytes,
    );
  }
}
