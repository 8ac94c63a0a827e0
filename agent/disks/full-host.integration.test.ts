import { testFullHosts } from "./testing/full-host.ts";

testFullHosts();
