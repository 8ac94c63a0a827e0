/**
 * Lets a failed assertion name its values. CI prints the message without the difference, and by default that says
 * only "expected [ Array(1) ]". Vitest's own setting would also change the titles of tests.
 */

import { chai } from "vitest";

chai.config.truncateThreshold = 400;
