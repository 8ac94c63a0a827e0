/** Kernels differ in when a write to a full disk is short, and in whether a loop device notices. */

import { testFullHosts } from "../../agent/disks/testing/full-host.ts";

testFullHosts();
